// Positions and labels of the ticks on a time axis. Ticks fall on round local times.

import { dayOf, minuteOf, shortMonthOf, timeOfDay } from "../parts/format.js";

const SECOND = 1000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const STEPS = [
  ...[1, 2, 5, 10, 15, 30].map((count) => count * SECOND),
  ...[1, 2, 5, 10, 15, 30].map((count) => count * MINUTE),
  ...[1, 2, 3, 6, 12].map((count) => count * HOUR),
  ...[1, 2, 5, 10].map((count) => count * DAY),
];
const MONTH = 30.5 * DAY;
/** Steps in months, for an axis that is too long for days. */
const MONTH_STEPS = [1, 2, 3, 6, 12, 24, 60];
/** Two steps span at most this many of the next finer one. */
const FINER_MAX = 5;

/**
 * @param {number} from ms
 * @param {number} to ms
 * @param {number} most the number of ticks that fit
 * @returns {{values: number[], label: (value: number) => string}}
 */
export function ticks(from, to, most) {
  if (to - from > Math.max(2 * MONTH, most * STEPS[STEPS.length - 1])) return { values: months(from, to, most), label: shortMonthOf };
  const step = STEPS.find((one) => (to - from) / one <= most) ?? STEPS[STEPS.length - 1];
  const values = multiples(from, to, step, most + 2);
  if (values.length >= 2 || step === STEPS[0]) return { values, label: labelOf(step) };
  // A single tick gives no scale, so a narrow axis gets the outer two of the next finer step.
  const finer = STEPS[STEPS.indexOf(step) - 1];
  return { values: multiples(from, to, finer, FINER_MAX).filter((_, index, all) => index === 0 || index === all.length - 1), label: labelOf(finer) };
}

/** @param {number} from @param {number} to @param {number} most */
function months(from, to, most) {
  const step = MONTH_STEPS.find((one) => (to - from) / (one * MONTH) <= most) ?? MONTH_STEPS[MONTH_STEPS.length - 1];
  const year = new Date(from).getFullYear();
  return Array.from({ length: most + 14 }, (_, index) => new Date(year, index * step).getTime()).filter((time) => time >= from && time <= to);
}

/** @param {number} from @param {number} to @param {number} step @param {number} max */
function multiples(from, to, step, max) {
  const values = [];
  // Ticks use local time, and the UTC offset may change within the range.
  for (let value = firstAfter(from, step); value <= to && values.length < max; value = firstAfter(value + step / 2, step)) values.push(value);
  return values;
}

/** @param {number} time @param {number} step */
function firstAfter(time, step) {
  const found = roundUp(time, step, shiftAt(time));
  // If the UTC offset changed in between, round again with the offset at the tick.
  const again = roundUp(time, step, shiftAt(found));
  return again >= time ? again : found;
}

/** @param {number} time */
const shiftAt = (time) => -new Date(time).getTimezoneOffset() * MINUTE;
/** @param {number} time @param {number} step @param {number} shift */
const roundUp = (time, step, shift) => Math.ceil((time + shift) / step) * step - shift;

/** @param {number} step @returns {(value: number) => string} */
function labelOf(step) {
  if (step < MINUTE) return timeOfDay;
  if (step >= DAY) return dayOf;
  return (value) => {
    const date = new Date(value);
    return date.getHours() === 0 && date.getMinutes() === 0 ? dayOf(value) : minuteOf(value);
  };
}
