// The periods that History offers, in the reader's time zone.

import { t } from "../words/language.js";

const DAY = 86400000;
/** The night covers the hours in which a day shift is away. */
const NIGHT = { from: 18, to: 8 };
const TIME_MAX = Date.UTC(9999, 0);

export const PERIODS = [
  ["", t("All")],
  ["night", t("Last night")],
  ["today", t("Today")],
  ["week", t("7 days")],
  ["month", t("30 days")],
];

/** @param {string} name @param {number} now @returns {Period} */
export function periodOf(name, now) {
  const today = new Date(now);
  /**
   * Uses the calendar, because a day on which the clocks change does not have 24 hours.
   * @param {number} days @param {number} hour
   */
  const at = (days, hour) => new Date(today.getFullYear(), today.getMonth(), today.getDate() + days, hour).getTime();
  if (name === "night") return { from: at(-1, NIGHT.from), to: at(0, NIGHT.to) };
  if (name === "today") return { from: at(0, 0) };
  if (name === "week") return { from: now - 7 * DAY };
  if (name === "month") return { from: now - 30 * DAY };
  return {};
}

/**
 * Reads milliseconds or a date from the address or a field. Returns undefined for anything else.
 * @param {string | null} text
 */
export function timeOf(text) {
  const time = /^\d+$/.test(text ?? "") ? Number(text) : Date.parse(text ?? "");
  return time >= 0 && time <= TIME_MAX ? time : undefined;
}
