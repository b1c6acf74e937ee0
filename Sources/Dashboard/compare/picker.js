// The search that adds a series to a comparison.

import { list, query } from "../live/api.js";
import { names } from "../live/names.js";
import { isObject } from "../live/shapes.js";
import { element, say } from "../parts/dom.js";
import { hasWords } from "../parts/search.js";
import { t } from "../words/language.js";

const OFFERED_MAX = 12;
const DEVICES_MAX = 200;
const TYPING_MILLISECONDS = 150;

/** @param {unknown} row @returns {row is {device_id: string, types: string[]}} */
const isListed = (row) => isObject(row) && typeof row.device_id === "string" && Array.isArray(row.types);

/**
 * Returns the stored series. That of a replaced sensor goes by its successor's id.
 * @param {Record<string, string | number>} filter
 * @returns {Promise<SeriesKey[]>}
 */
export async function storedSeries(filter) {
  const rows = await list(`/devices${query({ state: "all", ...filter })}`, isListed);
  const all = rows.flatMap(({ device_id, types }) => types.map((type) => ({ id: names.heir(device_id), type })));
  return [...new Map(all.map((one) => [keyOf(one), one])).values()];
}

/** @param {SeriesKey} series whose id never has a tab */
export const keyOf = ({ id, type }) => `${id}\t${type}`;
/** @param {SeriesKey} series */
export const labelOf = ({ id, type }) => `${names.device(id)}, ${names.metric(id, type)}`;

export class Picker {
  #search = element("input.search", { type: "search", dir: "auto", placeholder: t("Add a series"), "aria-label": t("Add a series"), on: { input: () => this.#typed() } });
  #offers = element("div.buttons.offers");
  #note = element("p.quiet", { role: "status" });
  element = element("div.picker", {}, this.#search, this.#offers, this.#note);
  /** @type {SeriesKey[]} */
  #found = [];
  /** @type {string[]} */
  #taken = [];
  #timer = 0;
  #pick;

  /** @param {(series: SeriesKey) => void} pick */
  constructor(pick) {
    this.#pick = pick;
    this.#ask();
  }

  #typed() {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#ask(), TYPING_MILLISECONDS);
  }

  async #ask() {
    const q = this.#search.value.trim();
    const found = await storedSeries({ q, limit: DEVICES_MAX }).catch((/** @type {Error} */ error) => error);
    if (q !== this.#search.value.trim()) return;
    if (found instanceof Error) return say(this.#note, t`Not known: ${found.message}.`);
    const named = found.filter((one) => hasWords(`${labelOf(one)}\n${keyOf(one)}\n${names.place(one.id)}`, q));
    // The node also searches labels.
    this.#found = named.length > 0 ? named : found;
    this.show(this.#taken);
  }

  /** @param {string[]} taken the keys of the series on the chart */
  show(taken) {
    this.#taken = taken;
    const free = this.#found.filter((one) => !taken.includes(keyOf(one)));
    const hadFocus = this.#offers.contains(document.activeElement);
    this.#offers.replaceChildren(...free.slice(0, OFFERED_MAX).map((one) => element("button.button.small", { type: "button", dir: "auto", text: `+ ${labelOf(one)}`, on: { click: () => this.#pick(one) } })));
    if (hadFocus) (this.#offers.querySelector("button") ?? this.#search).focus({ preventScroll: true });
    say(this.#note, free.length > OFFERED_MAX ? t("Search to find the others.") : this.#found.length === 0 && this.#search.value ? t("No series matches.") : "");
  }
}
