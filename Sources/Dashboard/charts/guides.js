// Draws what a chart's line is compared with: the usual range behind it, and the limits and a forecast in front of it.

import { withUnit } from "../parts/format.js";
import { faded, palette } from "../parts/theme.js";
import { t } from "../words/language.js";
import { drawBand } from "./state-band.js";
import { drawable } from "./value-scale.js";

/** The usual range of a constant value is drawn this many pixels high. */
const BAND_PIXELS_MIN = 3;
const LABEL_PADDING = 4;
const NOTE_LETTERS_MAX = 30;

/** @param {Bounds[]} limits @returns {{value: number, side: string, canRest?: boolean}[]} */
export function boundsOf(limits) {
  return limits.flatMap(({ low, high, canRest }) => [...(high === null ? [] : [{ value: high, side: "above", canRest }]), ...(low === null ? [] : [{ value: low, side: "below", canRest }])]);
}

/** @param {() => ChartView} view @returns {import("chart.js").Plugin<"line">} */
export function guides(view) {
  /** @param {import("chart.js").Chart} chart */
  const beforeDatasetsDraw = (chart) => {
    drawUsual(chart, view());
    if (view().spells?.length) drawBand(chart, view());
  };
  /** @param {import("chart.js").Chart} chart */
  const afterDatasetsDraw = (chart) => {
    drawForecast(chart, view());
    drawLimits(chart, view());
    drawNotes(chart, view());
  };
  return { id: "guides", beforeDatasetsDraw, afterDatasetsDraw };
}

/**
 * Returns the pixel of a value, or that of the nearer end of the axis.
 * @param {import("chart.js").Scale} axis
 * @param {number} value
 */
const pixel = (axis, value) => Math.round(axis.getPixelForValue(Math.min(axis.max, Math.max(axis.min, drawable(value)))));

/** @param {import("chart.js").Chart} chart @param {ChartView} view */
function drawUsual({ ctx, scales: { x, y } }, { usual }) {
  ctx.save();
  // One path for all ranges, so that overlaps are not darker.
  ctx.beginPath();
  for (const { from, to, low, high } of usual) {
    if (low > y.max || high < y.min) continue;
    const height = Math.max(BAND_PIXELS_MIN, pixel(y, low) - pixel(y, high));
    ctx.rect(pixel(x, from), (pixel(y, low) + pixel(y, high) - height) / 2, pixel(x, to) - pixel(x, from), height);
  }
  ctx.fillStyle = faded(palette().accent, 0.14);
  ctx.fill();
  ctx.restore();
}

/** @param {import("chart.js").Chart} chart @param {ChartView} view */
function drawForecast({ ctx, chartArea, scales: { x, y } }, { forecast: [first, last] = [] }) {
  if (!first || last.x < x.min || first.x > x.max) return;
  const { quiet, rem } = palette();
  ctx.save();
  ctx.beginPath();
  ctx.rect(chartArea.left, chartArea.top, chartArea.width, chartArea.height);
  ctx.clip();
  ctx.beginPath();
  // A chart of minutes would otherwise get a line of millions of dots.
  for (const time of [Math.max(first.x, x.min), Math.min(last.x, x.max)]) {
    ctx.lineTo(x.getPixelForValue(time), y.getPixelForValue(first.y + ((last.y - first.y) * (time - first.x)) / (last.x - first.x)));
  }
  Object.assign(ctx, { strokeStyle: quiet, lineWidth: rem * 0.14, lineCap: "round" });
  ctx.setLineDash([0.1, rem * 0.4]);
  ctx.stroke();
  ctx.restore();
}

/** @param {import("chart.js").Chart} chart @param {ChartView} view */
function drawNotes({ ctx, chartArea, scales: { x } }, { notes = [] }) {
  const { quiet, text, rem } = palette();
  ctx.save();
  Object.assign(ctx, { font: `${rem * 0.74}px system-ui, sans-serif`, textBaseline: "top", textAlign: "left" });
  let free = chartArea.left;
  for (const note of notes.filter((one) => one.x >= x.min && one.x <= x.max).sort((one, other) => one.x - other.x)) {
    const [left, words] = [pixel(x, note.x), `✎ ${[...note.text].slice(0, NOTE_LETTERS_MAX).join("")}`];
    ctx.fillStyle = quiet;
    ctx.fillRect(left, chartArea.top, 1, chartArea.height);
    const width = ctx.measureText(words).width + 2 * LABEL_PADDING;
    const start = left + width > chartArea.right ? left - width : left;
    if (start < free) continue;
    ctx.fillStyle = text;
    ctx.fillText(words, start + LABEL_PADDING, chartArea.top);
    free = start + width;
  }
  ctx.restore();
}

/**
 * A limit beyond the axis gets no line, only a label with an arrow. One that does not always apply gets a dotted line.
 * @param {import("chart.js").Chart} chart
 * @param {ChartView} view
 */
function drawLimits({ ctx, chartArea, scales: { y } }, { limits, unit }) {
  const { alarm, surface, rem } = palette();
  ctx.save();
  ctx.font = `${rem * 0.74}px system-ui, sans-serif`;
  ctx.textBaseline = "middle";
  ctx.textAlign = "left";
  ctx.strokeStyle = alarm;
  ctx.lineWidth = 1;
  const bounds = boundsOf(limits).sort((one, other) => other.value - one.value);
  for (const { value, canRest } of bounds) {
    if (value < y.min || value > y.max) continue;
    ctx.setLineDash(canRest ? [2, 4] : [6, 4]);
    ctx.beginPath();
    ctx.moveTo(chartArea.left, pixel(y, value) + 0.5);
    ctx.lineTo(chartArea.right, pixel(y, value) + 0.5);
    ctx.stroke();
  }
  let last = { right: 0, level: -Infinity };
  for (const { value, side, canRest } of bounds) {
    const text = t`${value > y.max ? "↑ " : value < y.min ? "↓ " : ""}warn ${t(side)} ${withUnit(value, unit)}` + (canRest ? t(", only at times") : "");
    const level = pixel(y, value);
    const left = (level - last.level < rem ? last.right : chartArea.left) + rem;
    const width = ctx.measureText(text).width + 2 * LABEL_PADDING;
    ctx.fillStyle = surface;
    ctx.fillRect(left, level - rem / 2, width, rem);
    ctx.fillStyle = alarm;
    ctx.fillText(text, left + LABEL_PADDING, level + 1);
    last = { right: left + width, level };
  }
  ctx.restore();
}
