// Holidays as the node writes them, such as `2027-12-24..2027-12-26 Christmas`, and as people read them.

import { calendarDay, count, isolated } from "../parts/format.js";
import { t } from "../words/language.js";

/** @param {string} text @returns {Holiday} */
export function holidayOf(text) {
  const [days, ...words] = text.split(" ");
  const [first, last = first] = days.split("..");
  return { text, first, last, name: words.join(" ") };
}

/**
 * Joins the holidays that come on the same days each year, since a file brings ten years of them.
 * @param {Holiday[]} holidays oldest first
 */
export function yearly(holidays) {
  /** @type {Map<string, Holiday[]>} */
  const groups = new Map();
  for (const holiday of holidays) {
    const key = `${holiday.first.slice(4)}${holiday.last.slice(4)} ${holiday.name}`;
    groups.set(key, [...(groups.get(key) ?? []), holiday]);
  }
  return [...groups.values()];
}

/** @param {Holiday} holiday */
export const daysText = ({ first, last }) => [...new Set([first, last])].map(calendarDay).join(" – ");

/** @param {Holiday[]} years of one holiday */
export const repeatText = (years) => (years.length > 1 ? t`${count(years.length)} times, until ${years[years.length - 1].first.slice(0, 4)}` : "");

/** @param {Holiday[]} years of one holiday */
export const holidayText = (years) => [daysText(years[0]), isolated(years[0].name), years.length > 1 && `(${repeatText(years)})`].filter(Boolean).join(" ");
