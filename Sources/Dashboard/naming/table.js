// A table of devices with their names, places, kinds, labels and units.

import { deviceAddress } from "../parts/address.js";
import { renew } from "../parts/arrange.js";
import { element, find } from "../parts/dom.js";
import { count, isolated } from "../parts/format.js";
import { t } from "../words/language.js";

const METRICS_SHOWN = 6;
const COLUMNS = [t("Device ID"), t("Name"), t("Place"), t("Kind"), t("Metrics and units"), t("Labels")];

/** @param {string} label @param {NamedDevice[]} devices */
export function namesTable(label, devices) {
  const head = element("tr", {}, ...COLUMNS.map((text) => element("th", { scope: "col", text })));
  return element("div.table-area", { tabindex: "0", role: "region", "aria-label": label }, element("table.names-table", {}, element("thead", {}, head), element("tbody", {}, ...devices.map(row))));
}

/** @param {HTMLElement} table made by `namesTable` @param {NamedDevice[]} devices */
export const refill = (table, devices) => renew(find(table, "tbody"), devices.map(row));

/** @param {NamedDevice} device */
function row({ device_id: id, name, place, kind, labels = {}, metrics = [] }) {
  const shown = metrics.slice(0, METRICS_SHOWN).map((metric) => isolated(metric.name || metric.type) + (metric.unit ? ` (${isolated(metric.unit)})` : ""));
  if (metrics.length > shown.length) shown.push(t`and ${count(metrics.length - shown.length)} more`);
  const cells = [name, place, kind, shown.join(", "), Object.entries(labels).map((label) => isolated(label.join("="))).join("; ")];
  const link = element("a.where", { href: deviceAddress(id), dir: "auto", text: id });
  return element("tr", {}, element("th", { scope: "row" }, link), ...cells.map((text) => element("td", {}, text ? element("bdi", { text }) : element("span.quiet", { text: "–" }))));
}
