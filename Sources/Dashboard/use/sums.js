// Finds the counters among the stored series, and sums their use by period and place.

import { summaries } from "../compare/figures.js";
import { names } from "../live/names.js";
import { t } from "../words/language.js";

/** The kinds of metric that are tried, and the devices that are asked for each. */
const KINDS_MAX = 60;
const SAMPLES = 2;
const AT_ONCE = 4;
/** Further parts of a bar are joined, because there are no more colours. */
const PARTS_MAX = 8;

/** @template Item, Result @param {Item[]} items @param {(item: Item) => Promise<Result>} ask */
async function inTurns(items, ask) {
  /** @type {Result[]} */
  const results = [];
  for (let start = 0; start < items.length; start += AT_ONCE) results.push(...(await Promise.all(items.slice(start, start + AT_ONCE).map(ask))));
  return results;
}

/**
 * A successor may lack a series that its predecessor had.
 * @param {Parameters<typeof summaries>} asked
 */
const periodsOf = (...asked) => summaries(...asked).catch((error) => (error.status === 404 ? [] : Promise.reject(error)));

/** @param {SeriesKey} series */
export function unitOfUse({ id, type }) {
  const unit = names.unit(id, type);
  if (!unit || names.setting(id, type, "measures") !== "per_hour") return unit;
  return unit.endsWith("/h") ? unit.slice(0, -2) : unit + (unit.endsWith("W") ? "h" : "·h");
}

/** @param {SeriesKey} series */
export const mediumOf = ({ id }) => names.labels(id).medium ?? "";

/**
 * Only meters of one metric, unit and medium can be added up.
 * @param {SeriesKey} series
 */
export const kindOf = (series) => [series.type, unitOfUse(series), ...[mediumOf(series)].filter(Boolean)].join("\t");

/**
 * Returns for each meter the index of the nearest one that also counts its use, or -1.
 * @param {SeriesKey[]} meters
 */
function mainMeters(meters) {
  const indices = new Map(meters.map(({ id }, index) => [id, index]));
  return meters.map(({ id }) => {
    const chain = new Set([id]);
    for (const one of chain) {
      const main = names.labels(one).submeter_of;
      // In a circle, no meter is the main one.
      if (main && names.heir(main) === id) return -1;
      if (main) chain.add(names.heir(main));
    }
    return indices.get([...chain].slice(1).find((one) => indices.has(one)) ?? "") ?? -1;
  });
}

/** @param {SeriesKey[]} all @param {number} from @param {number} to @returns {Promise<SeriesKey[]>} one counter of each kind */
export async function counters(all, from, to) {
  /** @type {Map<string, SeriesKey[]>} */
  const kinds = new Map();
  for (const series of all) kinds.set(kindOf(series), [...(kinds.get(kindOf(series)) ?? []), series].slice(0, SAMPLES));
  const samples = [...kinds.values()].slice(0, KINDS_MAX).flat();
  const counts = await inTurns(samples, async (series) => (await periodsOf(series, from, to, "1mo")).some(({ use }) => use !== undefined));
  return [...new Map(samples.filter((_, place) => counts[place]).map((series) => [kindOf(series), series])).values()];
}

/**
 * Returns the place one level below `place` in which a device is, or else the device's name.
 * @param {string} id @param {string} place
 */
function partOf(id, place) {
  const depth = place ? place.split("/").length : 0;
  return names.place(id).split("/")[depth] || names.device(id);
}

/** @param {SeriesKey[]} meters @param {string} place @param {number} from @param {number} to @param {string} every */
export async function sumUse(meters, place, from, to, every) {
  const found = await inTurns(meters, (series) => periodsOf(series, from, to, every));
  const all = [...new Set(meters.map(({ id }) => partOf(id, place)))].sort();
  const parts = all.length > PARTS_MAX ? [...all.slice(0, PARTS_MAX - 1), t("Others")] : all;
  /** @type {Map<number, number[]>} The use of each part, by the period's start. */
  const periods = new Map();
  /** @type {Set<number>} */
  const estimates = new Set();
  const columns = meters.map(({ id }) => Math.min(all.indexOf(partOf(id, place)), PARTS_MAX - 1));
  mainMeters(meters).forEach((main, meter) => {
    const covered = new Set(found[main]?.filter(({ use }) => use !== undefined).map(({ start }) => start));
    for (const { start, use = 0, estimated } of found[meter]) {
      const uses = periods.get(Date.parse(start)) ?? parts.map(() => 0);
      uses[columns[meter]] += use;
      if (covered.has(start)) uses[columns[main]] -= use;
      periods.set(Date.parse(start), uses);
      if (estimated) estimates.add(Date.parse(start));
    }
  });
  const uncounted = meters.filter((_, meter) => !found[meter].some(({ use }) => use !== undefined));
  return { parts, periods: [...periods].sort(([one], [other]) => one - other), uncounted, estimates };
}
