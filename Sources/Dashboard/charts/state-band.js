// Draws a series of words as a band: one coloured stretch for each time that a state lasted.

import { faded, palette } from "../parts/theme.js";

/** The share of the plot's height that the band takes if the series has no numbers, and if it has. */
const HEIGHT_ALONE = 0.6;
const HEIGHT_BESIDE = 0.15;
const LABEL_PADDING = 4;

/**
 * Joins the readings of one state. A state lasts until the next reading.
 * @param {ChartPoint[]} points oldest first
 * @param {(value: number) => State | undefined} stateOf
 * @param {number} end
 * @returns {Spell[]}
 */
export function spellsOf(points, stateOf, end) {
  /** @type {Spell[]} */
  const spells = [];
  points.forEach(({ x, y }, index) => {
    const [state, last, to] = [stateOf(y), spells.at(-1), points[index + 1]?.x ?? Math.max(x, end)];
    if (last && last.to === x && last.value === y) last.to = to;
    else if (state) spells.push({ ...state, from: x, to });
  });
  return spells;
}

/** @param {import("chart.js").Chart} chart @param {ChartView} view */
export function drawBand({ ctx, chartArea, scales: { x } }, { spells = [], states = [], isBand }) {
  const { series, text, rem } = palette();
  const height = (chartArea.bottom - chartArea.top) * (isBand ? HEIGHT_ALONE : HEIGHT_BESIDE);
  const top = isBand ? (chartArea.top + chartArea.bottom - height) / 2 : chartArea.bottom - height;
  const pixel = (/** @type {number} */ time) => x.getPixelForValue(Math.min(x.max, Math.max(x.min, time)));
  ctx.save();
  Object.assign(ctx, { font: `${rem * 0.8}px system-ui, sans-serif`, textBaseline: "top" });
  for (const { from, to, value, state } of spells) {
    if (to < x.min || from > x.max) continue;
    const [left, width] = [pixel(from), Math.max(1, pixel(to) - pixel(from))];
    ctx.fillStyle = faded(series[Math.max(0, states.findIndex((one) => one.value === value)) % series.length], 0.4);
    ctx.fillRect(left, top, width, height);
    ctx.fillStyle = text;
    if (ctx.measureText(state).width + 2 * LABEL_PADDING <= width) ctx.fillText(state, left + LABEL_PADDING, top + LABEL_PADDING);
  }
  ctx.restore();
}
