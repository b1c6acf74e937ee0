// Several series on one time axis, with a value axis for each unit.

import { axisFont, gridLines, timeAxis } from "../charts/axes.js";
import { drawSpells } from "../charts/state-band.js";
import { withGaps } from "../charts/gaps.js";
import { hasCharts } from "../charts/time-chart.js";
import { drawable, valueScale } from "../charts/value-scale.js";
import { moment, number } from "../parts/format.js";
import { palette } from "../parts/theme.js";

const MARGIN = 0.06;
/** The heights of a band and of its label, in rem. */
const [BAND, BAND_LABEL] = [1.3, 1.2];

export class CompareChart {
  #canvas;
  /** @type {LineChart | null} */
  #chart = null;
  /** @type {ComparedLine[]} */
  #bands = [];

  /** @param {HTMLCanvasElement} canvas */
  constructor(canvas) {
    this.#canvas = canvas;
  }

  get plot() {
    const area = this.#chart?.chartArea;
    return area ? { left: area.left, width: area.right - area.left } : { left: 0, width: this.#canvas.clientWidth };
  }

  /** @param {ComparedLine[]} all @param {TimeRange} range @param {Map<string, (number | null)[]>} fixed the ends of axes, by unit */
  show(all, range, fixed) {
    if (!hasCharts) return;
    const lines = all.filter(({ spells, points }) => spells.length === 0 || points.length > 0);
    this.#bands = all.filter(({ spells }) => spells.length > 0);
    const units = [...new Set(lines.map(({ unit }) => unit))];
    const { series, rem } = palette();
    const datasets = lines.map(({ label, unit, colour, shift, points, gaps }) => ({
      label,
      yAxisID: `y${units.indexOf(unit)}`,
      data: withGaps(points.map(({ x, y, isAnomaly }) => ({ x, y: drawable(y), isAnomaly })), range.to - range.from, gaps, shift),
      borderColor: series[colour],
      backgroundColor: series[colour],
      borderWidth: rem * 0.1,
      borderDash: shift > 0 ? [5, 4] : [],
      pointRadius: points.length === 1 ? rem * 0.14 : 0,
      pointHitRadius: 6,
    }));
    const axes = units.map((unit, place) => [`y${place}`, valueAxis(unit, place, lines.filter((line) => line.unit === unit), fixed.get(unit) ?? [])]);
    /** @param {import("chart.js").TooltipItem<"line">} item */
    const label = ({ datasetIndex, parsed }) => `${lines[datasetIndex].label}: ${lines[datasetIndex].written(parsed.y)}, ${moment(parsed.x - lines[datasetIndex].shift)}`;
    /** @type {LineOptions} */
    const options = {
      animation: false,
      maintainAspectRatio: false,
      layout: { padding: { top: this.#bands.length * (BAND + BAND_LABEL) * rem } },
      interaction: { mode: "nearest", intersect: false },
      scales: { x: timeAxis(() => range), ...Object.fromEntries(axes) },
      plugins: { legend: { display: false }, tooltip: { callbacks: { title: () => "", label } } },
    };
    this.#chart ??= new globalThis.Chart(this.#canvas, { type: "line", data: { datasets: [] }, options, plugins: [{ id: "bands", afterDraw: (chart) => this.#drawBands(chart) }] });
    Object.assign(this.#chart, { data: { datasets }, options });
    this.#chart.update("none");
  }

  /** @param {import("chart.js").Chart} chart */
  #drawBands(chart) {
    const { rem, text } = palette();
    this.#bands.forEach(({ label, spells, states }, lane) => {
      const top = lane * (BAND + BAND_LABEL) * rem;
      drawSpells(chart, spells, states, top + BAND_LABEL * rem, BAND * rem);
      chart.ctx.save();
      Object.assign(chart.ctx, { font: `${rem * 0.8}px system-ui, sans-serif`, textBaseline: "middle", fillStyle: text });
      chart.ctx.fillText(label, chart.chartArea.left, top + (BAND_LABEL * rem) / 2);
      chart.ctx.restore();
    });
  }

  clear() {
    this.#chart?.destroy();
    this.#chart = null;
  }
}

/** @param {string} unit @param {number} place @param {ComparedLine[]} lines @param {(number | null)[]} fixed @returns {LineScales[string]} */
function valueAxis(unit, place, lines, [low, high]) {
  const values = lines.flatMap(({ points }) => points.map(({ y }) => drawable(y)));
  const fitted = values.length > 0 ? valueScale(values.reduce((one, other) => Math.min(one, other)), values.reduce((one, other) => Math.max(one, other)), MARGIN) : valueScale(0, 1, 0);
  const min = low ?? Math.min(fitted.min, (high ?? Infinity) - fitted.span);
  const look = { color: lines.every(({ colour }) => colour === lines[0].colour) ? palette().series[lines[0].colour] : palette().quiet, font: axisFont() };
  return {
    min,
    max: high ?? Math.max(fitted.max, min + fitted.span),
    position: place % 2 === 0 ? "left" : "right",
    grid: { ...gridLines(), drawOnChartArea: place === 0 },
    ticks: { ...look, maxTicksLimit: 8, padding: 6, includeBounds: false, callback: (value) => number(Number(value)) },
    title: { ...look, display: unit !== "", text: unit },
  };
}
