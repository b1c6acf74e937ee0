// A bar for each day of the figure that a finding of the diary is about. The days since it began stand out.

import { figureOf } from "../parts/diary-words.js";
import { element } from "../parts/dom.js";
import { calendarDay } from "../parts/format.js";
import { Measure } from "../parts/measure.js";
import { t } from "../words/language.js";

/** @type {Record<string, string>} */
const CAPTIONS = {
  base_load: t("The quietest hour of each day"),
  creep: t("The quietest hour of each day"),
  starts: t("Starts on each day"),
  run_length: t("The length of a run on each day"),
  timetable: t("How much of its usual course each day has shown"),
  late: t("How much of its usual course each day has shown"),
};
const DAY_MILLISECONDS = 86400000;

/**
 * Returns the parts of the chart, or none if the alarm has no days.
 * @param {Alarm} alarm
 */
export function dayBars(alarm) {
  const { days = [] } = alarm;
  const { finding } = alarm.present ?? alarm;
  if (!finding || days.length === 0) return [];
  const measure = new Measure(alarm, finding.rate);
  const written = (/** @type {DayFigure} */ one) => `${calendarDay(one.date)}: ${figureOf(finding.kind, one.value, measure)}`;
  const values = days.map(({ value }) => value);
  const [least, most] = [Math.min(...values), Math.max(...values)];
  // Bars of values below zero, such as a freezer's, stand on a line under the lowest.
  const floor = least < 0 ? least - (most - least) / 4 : 0;
  const [first, last] = [days[0], days[days.length - 1]];
  const bars = days.map((one) => {
    const bar = element("span.day-bar", { title: written(one), data: { off: String(one.date >= (finding.date ?? "")) } });
    bar.style.gridColumn = String(1 + Math.round((Date.parse(one.date) - Date.parse(first.date)) / DAY_MILLISECONDS));
    bar.style.height = `${(100 * (one.value - floor)) / (most - floor || 1)}%`;
    return bar;
  });
  const caption = `${CAPTIONS[finding.kind] ?? ""}. ${written(first)} … ${written(last)}`;
  return [element("span.day-bars", { "aria-hidden": "true" }, ...bars), element("span.day-caption", { text: caption })];
}
