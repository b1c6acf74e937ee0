// The fields for what follows a rule's first words: priorities, places, metrics, devices, a length or times of day.

import { PRIORITIES } from "../alarms/facts.js";
import { lengths } from "../device/clause-words.js";
import { VERBATIM, checks, field, input, select, suggestions } from "../device/editor.js";
import { names } from "../live/names.js";
import { element } from "../parts/dom.js";
import { t } from "../words/language.js";
import { BULLETINS } from "./rules.js";

/** @typedef {{element: HTMLElement, read(): string[]}} ValueFields */

const WAITS = ["5m", "10m", "15m", "30m", "1h", "2h"];
const SUGGESTIONS_MAX = 1000;
/** @type {Record<string, string[]>} */
const USUAL = { priority: ["high"], repeat: ["30m"], unseen: ["15m"], ...Object.fromEntries(BULLETINS.map((kind) => [kind, ["07:00"]])) };

/**
 * One more field appears whenever the last one is filled.
 * @param {string[]} labels of the first field, and of the others
 * @param {string[]} values
 * @param {(value: string, name: string) => HTMLInputElement | HTMLSelectElement} make
 * @param {HTMLElement} [list] suggestions for all fields
 * @returns {ValueFields}
 */
function growing(labels, values, make, list) {
  const box = element("div.rule-part", {}, list ?? null);
  /** @type {ReturnType<typeof make>[]} */
  const controls = [];
  const add = (value = "") => {
    const control = make(value, `rule-value-${controls.length}`);
    if (list) control.setAttribute("list", list.id);
    box.append(field(labels[Math.min(controls.length, 1)], control));
    controls.push(control);
  };
  for (const value of [...values, ""]) add(value);
  box.addEventListener("input", () => controls[controls.length - 1].value && add());
  return { element: box, read: () => [...new Set(controls.map(({ value }) => value.trim()))].filter(Boolean) };
}

/** @param {string} label @param {string[]} values @param {Map<string, string>} known each value with its name */
function typed(label, values, known) {
  const list = suggestions(element("input"), [...known.keys()].slice(0, SUGGESTIONS_MAX), known);
  return growing([label, t("or also")], values, (value, name) => input(name, value, { size: "14", ...VERBATIM }), list);
}

/** @param {string} label @param {string} chosen @param {string[][]} more @returns {ValueFields} */
function length(label, chosen, more = []) {
  const control = select("rule-value-0", chosen, [...lengths(WAITS, chosen), ...more]);
  return { element: field(label, control), read: () => [control.value] };
}

/**
 * @param {string} what
 * @param {Site} site
 * @returns {ValueFields | null} null if the condition has no values
 */
export function valueFields(what, site, values = USUAL[what] ?? []) {
  if (BULLETINS.includes(what)) return growing([t("At"), t("and at")], values, (value, name) => input(name, value, { type: "time" }));
  // A bar parts a rule's choices, so a rule cannot name a place that has one.
  const places = () => [...new Set([...names.places().filter((place) => !place.includes("|")), ...values])].map((place) => [place, place]);
  switch (what) {
    case "priority": return checks(t("Priority"), "rule-priority", PRIORITIES.map((one) => [one, t(one)]), values);
    case "place": return growing([t("Place"), t("or also")], values, (value, name) => select(name, value, [["", "–"], ...places()]));
    case "type": return typed(t("Metric"), values, new Map([...site.fleet.devices].flatMap(({ id, metrics }) => [...metrics.keys()].map((type) => [type, names.metric(id, type)]))));
    case "device": return typed(t("Device"), values, new Map([...site.fleet.devices].map(({ id }) => [id, names.distinct(id)])));
    case "repeat": return length(t("Every"), values[0], [["never", t("never")]]);
    case "unseen": return length(t("After"), values[0]);
    default: return null;
  }
}
