// Draws a series of words as a band: one coloured stretch for each time that a state lasted.

import { faded, palette } from "../parts/theme.js";

/** The share of the plot's height that the band takes if the series has no numbers, and if it has. */
const HEIGHT_ALONE = 0.6;
const HEIGHT_BESIDE = 0.15;
const LABEL_PADDING = 4;

/**
 * Joins the readings of one state. A state lasts until the next reading.
 * @param {{x: number, y: number}[]} points oldest first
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

/**
 * Whether the points are those of a contact: all 0 or 1, and either both or with words.
 * @param {{y: number}[]} points @param {State[]} states
 */
export const isContact = (points, states) => points.every(({ y }) => y === 0 || y === 1) && (states.length > 0 || points.some(({ y }) => y !== points[0].y));

/** @param {import("chart.js").Chart} chart @param {ChartView} view */
export function drawBand(chart, { spells = [], states = [], isBand }) {
  const { top, bottom } = chart.chartArea;
  const height = (bottom - top) * (isBand ? HEIGHT_ALONE : HEIGHT_BESIDE);
  drawSpells(chart, spells, states, isBand ? (top + bottom - height) / 2 : bottom - height, height);
}

/** @param {import("chart.js").Chart} chart @param {Spell[]} spells @param {State[]} states @param {number} top @param {number} height */
export function drawSpells({ ctx, scales: { x } }, spells, states, top, height) {
  const { series, text, rem } = palette();
  const pixel = (/** @type {number} */ time) => x.getPixelForValue(Math.min(x.max, Math.max(x.min, time)));
  ctx.save();
  Object.assign(ctx, { font: `${rem * 0.8}px system-ui, sans-serif`, textBaseline: "top" });
  for (const { from, to, value, state } of spells) {
    if (to < x.min || from > x.max) continue;
    const [left, width] = [pixel(from), Math.max(1, pixel(to) - pixel(from))];
    ctx.fillStyle = faded(series[(states.length === 0 ? Number(value === 1) : Math.max(0, states.findIndex((one) => one.value === value))) % series.length], 0.4);
    ctx.fillRect(left, top, width, height);
    ctx.fillStyle = text;
    if (ctx.measureText(state).width + 2 * LABEL_PADDING <= width) ctx.fillText(state, left + LABEL_PADDING, top + LABEL_PADDING);
  }
  ctx.restore();
}
