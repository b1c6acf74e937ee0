// The names, places, kinds, labels and units that users gave to devices and metrics, shared by all pages.

import { isStateCode, isolated, withUnit } from "../parts/format.js";
import { folded, numberedIn, wordsOf } from "../parts/search.js";
import * as api from "./api.js";
import { Listeners } from "./listeners.js";
import { onNews, tellOtherTabs } from "./news.js";
import { Poller } from "./poller.js";
import { isObject } from "./shapes.js";

/** @typedef {{calibrated?: string | null, calibration_due?: string | null}} Calibration */
/** @typedef {{every_hours: number} & import("../device/test-fields.js").Test} Service */

/** An unchanged list costs only a 304. */
const PACE = { shown: 15000 };
/** While the word of a state is missing, the list is asked for this often. */
const WORD_MILLISECONDS = 2000;
/** The longest chain of replacements (Fittings.swift). */
const HEIRS_MAX = 32;

/** @param {unknown} value */
const text = (value) => (typeof value === "string" ? value : "");

/**
 * As on the node, letter case and the blanks between words do not count.
 * @param {string} kind
 */
export const kindKey = (kind) => kind.trim().replace(/\s+/g, " ").toLowerCase();

/** @param {string} place */
const levelsOf = (place) => place.split("/").map((level) => level.trim().replace(/\s+/g, " ")).filter(Boolean);

/**
 * Gives each place one spelling. As on the node, letter case and blanks around a level do not count.
 * @param {string} place
 * @param {Map<string, string>} spellings the first spelling of every place and of those above it, by its lower case
 */
function unified(place, spellings) {
  let path = "";
  for (const level of levelsOf(place)) {
    path = path ? `${path}/${level}` : level;
    path = spellings.get(path.toLowerCase()) ?? path;
    spellings.set(path.toLowerCase(), path);
  }
  return path;
}

/** @param {NamedDevice & Calibration} device @param {Map<string, string>} spellings */
function entryOf(device, spellings) {
  const [name, kind, place] = [text(device.name), text(device.kind), unified(text(device.place), spellings)];
  const labels = isObject(device.labels) ? device.labels : {};
  const metrics = Array.isArray(device.metrics) ? device.metrics.filter(isObject) : [];
  const searched = [device.device_id, name, place, kind, ...Object.entries(labels).map((label) => label.join("="))];
  for (const metric of metrics) searched.push(metric.type, text(metric.name));
  const dates = { calibrated: text(device.calibrated), due: text(device.calibration_due) };
  return { name, place, kind, labels, metrics, ...dates, replaces: text(device.replaces), replacedBy: text(device.replaced_by), searched: folded(searched.join("\n")) };
}

export class Names {
  isKnown = false;
  /** Incremented on every change. */
  revision = 0;
  /** @type {Map<string, ReturnType<typeof entryOf>>} */
  #devices = new Map();
  /** @type {string[] | null} */
  #places = null;
  /** @type {Map<string, string>} */
  #spellings = new Map();
  /** @type {Map<string, string | null> | null} The place of each name, or null if several places have that name. */
  #homes = null;
  /** The tests of the last search, which runs on thousands of devices. */
  #numbered = { query: "", revision: 0, tests: /** @type {RegExp[]} */ ([]) };
  #tag = "";
  #askForWordAt = 0;
  #listeners = new Listeners();
  #poller = new Poller(() => this.#ask(), PACE);

  /** @param {string} id @returns {string} the device's name, or else its id */
  device(id) {
    return this.#devices.get(id)?.name || id;
  }

  /**
   * The device's name, with its place if another place has a device of that name, as the shops of a chain do.
   * @param {string} id
   */
  distinct(id, name = this.device(id)) {
    if (!this.#homes) {
      this.#homes = new Map();
      for (const one of this.#devices.values()) this.#homes.set(one.name, this.#homes.has(one.name) && this.#homes.get(one.name) !== one.place ? null : one.place);
    }
    return this.#homes.get(name) === null && this.place(id) ? `${name} (${this.place(id)})` : name;
  }

  /** @param {string} id */
  place(id) {
    return this.#devices.get(id)?.place ?? "";
  }

  /** @param {string} id */
  kind(id) {
    return this.#devices.get(id)?.kind ?? "";
  }

  /** The kinds in use, each in one spelling. */
  kinds() {
    const spellings = new Set([...this.#devices.values()].map(({ kind }) => kind));
    return [...new Map([...spellings].filter(Boolean).map((kind) => [kindKey(kind), kind])).values()].sort();
  }

  /** @param {string} id @returns {Record<string, string>} */
  labels(id) {
    return this.#devices.get(id)?.labels ?? {};
  }

  /** @param {string} id @param {string} type @returns {string} the metric's name, or else its type */
  metric(id, type) {
    return text(this.#metric(id, type)?.name) || type;
  }

  /** @param {string} id @param {string} type */
  unit(id, type) {
    return text(this.#metric(id, type)?.unit);
  }

  /** @param {string} id @param {string} type @returns {string} empty if the series is watched without anybody's choice */
  role(id, type) {
    return text(this.#metric(id, type)?.role);
  }

  /** @param {string} id @param {string} type @returns {Partial<UsualRange>} what the sensor can measure */
  valid(id, type) {
    return this.#metric(id, type)?.valid ?? {};
  }

  /** @param {string} id @param {string} type @param {"holds_for" | "measures"} field */
  setting(id, type, field) {
    return this.#metric(id, type)?.[field] ?? "";
  }

  /** @param {string} id */
  calibration(id) {
    const { calibrated = "", due = "" } = this.#devices.get(id) ?? {};
    return { calibrated, calibration_due: due };
  }

  /** @param {string} id @param {string} type @returns {{type?: string, service?: Service, serviced?: string}} */
  upkeep(id, type) {
    return this.#metric(id, type) ?? {};
  }

  /** @param {string} id @returns {boolean} whether a calibration or a service of the device can fall due */
  hasUpkeep(id) {
    const device = this.#devices.get(id);
    return Boolean(device?.due || device?.metrics.some((metric) => "service" in metric));
  }

  /** @param {string} id @param {string} type @returns {Formula | undefined} */
  formula(id, type) {
    return this.#metric(id, type)?.formula;
  }

  /** @param {string} id @returns {string} the id of the sensor whose place it has taken, or "" */
  predecessor(id) {
    return this.#devices.get(id)?.replaces ?? "";
  }

  /** @param {string} id @returns {string} the device that has taken its place last, or else itself */
  heir(id) {
    for (let step = 0; step < HEIRS_MAX; step += 1) id = this.#devices.get(id)?.replacedBy || id;
    return id;
  }

  /** @param {string} id @param {string} type @returns {State[]} */
  states(id, type) {
    const states = this.#metric(id, type)?.states;
    return Array.isArray(states) ? states.filter((one) => typeof one?.state === "string") : [];
  }

  /**
   * Writes a value as its word, or as a number with its unit.
   * @param {string} id
   * @param {string} type
   * @param {number} value
   */
  value(id, type, value, unit = this.unit(id, type)) {
    const word = this.states(id, type).find((one) => one.value === value)?.state;
    if (word === undefined && isStateCode(value) && performance.now() > this.#askForWordAt) {
      this.#askForWordAt = performance.now() + WORD_MILLISECONDS;
      this.#poller.soon();
    }
    return word === undefined ? withUnit(value, unit) : isolated(word);
  }

  /** @param {string} id @param {string} type */
  #metric(id, type) {
    return this.#devices.get(id)?.metrics.find((metric) => metric.type === type);
  }

  /** All places in natural order, including "Hall 1" if there is a "Hall 1/Line 2". */
  places() {
    if (this.#places) return this.#places;
    const { compare } = new Intl.Collator(undefined, { numeric: true });
    // A tab sorts before a space, which keeps "Hall/Line" between "Hall" and "Hall annex".
    return (this.#places = [...this.#spellings.values()].sort((one, other) => compare(one.replaceAll("/", "\t"), other.replaceAll("/", "\t"))));
  }

  /** @param {string} id @param {string} place every device is in the empty place */
  inPlace(id, place) {
    const wanted = (this.#spellings.has(place.toLowerCase()) ? place : levelsOf(place).join("/")).toLowerCase();
    return !wanted || `${this.place(id).toLowerCase()}/`.startsWith(`${wanted}/`);
  }

  /**
   * Whether every word occurs in the device's id, name, place, kind, labels or metrics. A number belongs to the word
   * before it, if any device has the two together.
   * @param {string} id
   * @param {string} query
   * @param {Iterable<string>} types the device's metrics, since this list knows only the named ones
   */
  matches(id, query, types = []) {
    const searched = this.#devices.get(id)?.searched ?? folded(id);
    if (query !== this.#numbered.query || this.revision !== this.#numbered.revision) {
      const all = [...this.#devices.values()];
      this.#numbered = { query, revision: this.revision, tests: numberedIn(query).filter((test) => all.some((one) => test.test(one.searched))) };
    }
    if (!this.#numbered.tests.every((test) => test.test(searched))) return false;
    let more = "";
    return wordsOf(query).every((word) => searched.includes(word) || (more ||= folded([...types].join("\n"))).includes(word));
  }

  /** @param {() => void} listener */
  onChange(listener) {
    return this.#listeners.add(listener);
  }

  /** @param {string} id @param {DevicePatch & Calibration} patch @param {Record<string, string>} [dating] */
  async setDevice(id, patch, dating) {
    await api.patchDevice(id, patch, dating);
    await this.refresh();
  }

  /** @param {string} id @param {string} type @param {MetricPatch & {service?: Service | null, serviced?: string}} patch @param {Record<string, string>} [dating] */
  async setMetric(id, type, patch, dating) {
    await api.patchMetric(id, type, patch, dating);
    await this.refresh();
  }

  /** Reloads the names in all tabs, after the user changed some. */
  refresh() {
    tellOtherTabs("names");
    return this.#poller.now();
  }

  run() {
    onNews("names", () => this.#poller.soon());
    return this.#poller.run();
  }

  async #ask() {
    const [devices, spellings] = [new Map(), new Map()];
    const tag = await api.names(this.#tag, (device) => devices.set(device.device_id, entryOf(device, spellings)));
    if (tag === null) return true;
    [this.#devices, this.#spellings, this.#tag, this.#places, this.#homes] = [devices, spellings, tag, null, null];
    this.isKnown = true;
    this.revision += 1;
    this.#listeners.tell();
    return true;
  }
}

export const names = new Names();
