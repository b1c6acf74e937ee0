// The pages by their names in the address. Only the first page loads at the start, so that its alarms show sooner.

import { placeAddress } from "../parts/address.js";
import { element } from "../parts/dom.js";
import { t } from "../words/language.js";
import { OverviewPage } from "./overview.js";

/** @typedef {new (site: Site, query: URLSearchParams, id: string) => Page} PageClass */

/** @type {Record<string, () => Promise<PageClass>>} */
const OTHERS = {
  device: async () => (await loadCharts().then(() => import("./device.js"))).DevicePage,
  place: async () => (await import("../places/page.js")).PlacePage,
  anomalies: async () => (await import("./anomalies.js")).AnomaliesPage,
  compare: async () => (await loadCharts().then(() => import("../compare/page.js"))).ComparePage,
  use: async () => (await loadCharts().then(() => import("../use/page.js"))).UsePage,
  log: async () => (await import("../records/log-page.js")).LogPage,
  "hand-over": async () => (await import("../records/hand-over-page.js")).HandOverPage,
  changes: async () => (await import("../changes/page.js")).ChangesPage,
  limits: async () => (await import("../limits/page.js")).LimitsPage,
  due: async () => (await import("../limits/page.js")).DuePage,
  wall: async () => (await import("../wall/page.js")).WallPage,
  names: async () => (await import("./names.js")).NamesPage,
  cluster: async () => (await import("./cluster.js")).ClusterPage,
  models: async () => (await import("./models.js")).ModelsPage,
  phone: async () => (await import("../phone/page.js")).PhonePage,
  setup: async () => (await import("./setup.js")).SetupPage,
};

/** @type {Map<string, Promise<PageClass>>} */
const loaded = new Map();

/** @type {Promise<unknown> | null} */
let charts = null;

/** @type {Record<string, string>} */
const HEADS = { place: "", due: "limits", log: "anomalies", "hand-over": "anomalies", changes: "anomalies", use: "compare", wall: "compare", models: "cluster" };

/**
 * The page whose link in the header stands for a page.
 * @param {string} name
 */
export const headOf = (name) => HEADS[name] ?? name;

/**
 * The present form of an address, which may come from an old bookmark or message.
 * @param {string} hash
 */
export function presentAddress(hash) {
  const [path, query = ""] = hash.replace(/^#\/?/, "").split("?");
  const { place = "", ...rest } = Object.fromEntries(new URLSearchParams(query));
  const name = path.split("/")[0];
  if (name === "protection") return hash.replace("protection", "limits");
  if (name === "place") return /^place\/*$/.test(path) ? placeAddress("", rest) : hash;
  return place && !Object.hasOwn(OTHERS, name) ? placeAddress(place, rest) : hash;
}

/** Resolves even if the node lacks the library, because the device's page works without charts. */
function loadCharts() {
  const src = new URL("../chart.js", import.meta.url).href;
  return (charts ??= new Promise((done) => document.head.append(element("script", { src, on: { load: done, error: done } }))));
}

/** @param {string} name an unknown one gives the first page */
export async function pageNamed(name) {
  if (!Object.hasOwn(OTHERS, name)) return { name: "", Page: /** @type {PageClass} */ (OverviewPage) };
  const loading = loaded.get(name) ?? OTHERS[name]().catch(() => MissingPage);
  loaded.set(name, loading);
  return { name, Page: await loading };
}

/** Loads the pages before they are needed, so that they also open after the node has failed or was upgraded. */
export async function loadOtherPages() {
  for (const name of Object.keys(OTHERS)) await pageNamed(name);
}

/** Browsers remember a failed import, so only a reload brings the page. */
class MissingPage {
  title = "";
  element = element(
    "div.empty",
    {},
    element("h1.empty-title", { text: t("This page did not load, because the node did not answer") }),
    element("button.button", { type: "button", text: t("Reload"), on: { click: () => location.reload() } }),
  );

  show() {}
  changed() {}
  tick() {}
  dispose() {}
}
