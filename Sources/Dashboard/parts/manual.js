// Links to the manual, which the node serves.

import { element } from "./dom.js";

/** @type {Record<string, string>} The part that explains each page, by the page's name in the address. */
const PARTS = {
  "": "use/dashboard.md#plant",
  device: "use/dashboard.md#one-device",
  place: "use/dashboard.md#a-place",
  limits: "use/limits.md",
  due: "use/due.md",
  changes: "use/changes.md",
  anomalies: "use/dashboard.md#past-alarms",
  compare: "use/exploring.md#compare",
  use: "use/exploring.md#use",
  wall: "use/exploring.md#the-wall",
  log: "use/records.md#the-monthly-log",
  "hand-over": "use/records.md#the-hand-over",
  names: "use/names.md",
  models: "use/models.md",
  cluster: "use/dashboard.md#system",
  phone: "use/duty.md#your-own-phone",
  setup: "getting-started.md",
};

/** @param {string} page */
export const manualOf = (page) => `/manual/${PARTS[page]}`;

/**
 * Opens beside the page, which may hold a form or a secret.
 * @param {string} part
 * @param {string} text
 */
export const manualLink = (part, text) => element("a", { href: `/manual/${part}`, target: "manual", text });
