// Exact figures of a series in a span of time. A chart's points are only a choice of the readings.

import { json, query, time } from "../live/api.js";
import { names } from "../live/names.js";
import { duration } from "../parts/format.js";

const SUMMING_MILLISECONDS = 60000;

/** @param {SeriesKey} series @param {number} from @param {number} to */
const asked = ({ id, type }, from, to) => ({ device_id: id, type, from: time(from), to: time(to) });

/** @param {SeriesKey} series @param {number} from @param {number} to @param {string} every @returns {Promise<Summary[]>} */
export async function summaries(series, from, to, every) {
  return (await json(`/history${query({ ...asked(series, from, to), every })}`, { timeout: SUMMING_MILLISECONDS })).periods ?? [];
}

/** @param {SeriesKey} series @param {number} from @param {number} to @returns {Promise<number[]>} minimum, mean and maximum, or nothing */
export async function extremes(series, from, to) {
  const periods = await summaries(series, from, to, "1mo");
  const readings = periods.reduce((sum, { count }) => sum + count, 0);
  const mean = periods.reduce((sum, one) => sum + one.mean * (one.count / readings), 0);
  return readings === 0 ? [] : [Math.min(...periods.map(({ min }) => min)), mean, Math.max(...periods.map(({ max }) => max))];
}

/** @param {SeriesKey} series @param {number} from @param {number} to @returns {Promise<string>} how long it had each value */
export async function durations(series, from, to) {
  /** @type {{value: number, seconds: number}[]} */
  const spent = await json(`/history/durations${query(asked(series, from, to))}`, { timeout: SUMMING_MILLISECONDS });
  const whole = spent.reduce((sum, { seconds }) => sum + seconds, 0) || 1;
  return spent.map(({ value, seconds }) => `${names.value(series.id, series.type, value)}: ${duration(seconds * 1000)} (${Math.round((100 * seconds) / whole)} %)`).join(", ");
}
