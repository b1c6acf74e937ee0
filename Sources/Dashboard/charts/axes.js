// The look that the axes of all charts share.

import { palette } from "../parts/theme.js";
import { ticks } from "./ticks.js";

/** Width reserved for one tick of the time axis, in rem. */
const TICK_ROOM = 5.5;

export const axisFont = () => ({ size: palette().rem * 0.74, family: "system-ui, sans-serif" });
export const gridLines = () => ({ color: palette().line, drawBorder: false, tickLength: 0 });

/** @param {() => {from: number, to: number}} range @returns {LineScales[string]} */
export function timeAxis(range) {
  /** @type {ReturnType<typeof ticks>} */
  let marks = { values: [], label: String };
  return {
    type: "linear",
    min: range().from,
    max: range().to,
    grid: gridLines(),
    ticks: { color: palette().quiet, font: axisFont(), maxRotation: 0, autoSkip: false, padding: 6, callback: (value) => marks.label(Number(value)) },
    afterBuildTicks(axis) {
      marks = ticks(range().from, range().to, Math.max(2, Math.floor(axis.width / (palette().rem * TICK_ROOM))));
      axis.ticks = marks.values.map((value) => ({ value }));
    },
  };
}
