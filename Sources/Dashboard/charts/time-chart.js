// The chart of one metric over a time range: its values, usual range and limits, and anomalies with their reasons.
// Each metric has a chart of its own, so colour never identifies a metric and only marks what is wrong.

import { moment, withUnit } from "../parts/format.js";
import { palette } from "../parts/theme.js";
import { t } from "../words/language.js";
import { axisFont, gridLines, timeAxis } from "./axes.js";
import { withGaps } from "./gaps.js";
import { boundsOf, guides } from "./guides.js";
import { marked } from "./marks.js";
import { drawable, valueScale } from "./value-scale.js";

export const hasCharts = typeof globalThis.Chart === "function";

const MARGIN = 0.08;
/** Minimum distance between anomaly marks, in rem. */
const MARK_ROOM = 0.9;
/** The value axis grows by at most this many times the span of the values to show a limit or the usual range. */
const REACH = 10;
/** Characters of a unit that fit beside each tick. A longer unit becomes the title of the axis. */
const TICK_UNIT_MAX = 5;

export class TimeChart {
  #canvas;
  /** @type {LineChart | null} */
  #chart = null;
  /** @type {ChartView} */
  #view = { from: 0, to: 1, points: [], errors: [], usual: [], limits: [], unit: "", reasonAt: () => "" };

  /** @param {HTMLCanvasElement} canvas */
  constructor(canvas) {
    this.#canvas = canvas;
  }

  /** @param {ChartView} view */
  show(view) {
    if (view.unit !== this.#view.unit || view.isBand !== this.#view.isBand) this.clear();
    this.#view = { ...view, points: view.points.map((point) => ({ ...point, y: drawable(point.y) })) };
    this.#draw();
  }

  /**
   * Returns the value at a height in the window, rounded to about a hundredth of the axis, or null outside the plot.
   * @param {number} clientY
   */
  valueAt(clientY) {
    const axis = this.#chart?.scales.y;
    const value = axis?.getValueForPixel(clientY - this.#canvas.getBoundingClientRect().top);
    if (!axis || value === undefined || value < axis.min || value > axis.max) return null;
    const step = 10 ** Math.round(Math.log10((axis.max - axis.min) / 100));
    return Number((Math.round(value / step) * step).toPrecision(12));
  }

  /** @param {number} clientX */
  timeAt(clientX) {
    return this.#chart?.scales.x.getValueForPixel(clientX - this.#canvas.getBoundingClientRect().left) ?? NaN;
  }

  get plot() {
    const area = this.#chart?.chartArea;
    return area ? { left: area.left, width: area.right - area.left } : { left: 0, width: this.#canvas.clientWidth };
  }

  clear() {
    this.#chart?.destroy();
    this.#chart = null;
  }

  #draw() {
    if (!hasCharts) return;
    const scale = this.#valueScale();
    const datasets = [...this.#datasets(), this.#errors(scale)];
    if (!this.#chart) {
      this.#chart = new globalThis.Chart(this.#canvas, { type: "line", data: { datasets }, options: this.#options(scale), plugins: [guides(() => this.#view)] });
      return;
    }
    this.#chart.data.datasets = datasets;
    Object.assign(this.#chart.options.scales?.x ?? {}, { min: this.#view.from, max: this.#view.to });
    Object.assign(this.#chart.options.scales?.y ?? {}, scale);
    this.#chart.update("none");
  }

  /** @returns {LineDataset[]} */
  #datasets() {
    const colours = palette();
    const colour = this.#view.isBand ? "transparent" : colours.accent;
    const { points } = this.#view;
    const rem = colours.rem;
    return [
      {
        label: "value",
        data: withGaps(points, this.#view.to - this.#view.from, this.#view.gaps),
        borderColor: colour,
        borderWidth: rem * 0.1,
        borderJoinStyle: "round",
        // A point between two gaps has no line, so it is drawn as a dot.
        pointRadius: (point) => (isAlone(point) ? rem * 0.14 : 0),
        pointHitRadius: 6,
        pointBackgroundColor: colour,
        spanGaps: false,
        // Consecutive anomalies colour the line instead of piling up marks.
        segment: { borderColor: (part) => (isAnomalous(part.p0) && isAnomalous(part.p1) ? colours.alarm : undefined) },
        order: 1,
      },
      {
        label: "anomaly",
        data: this.#marks(rem),
        showLine: false,
        pointStyle: "circle",
        pointRadius: rem * 0.3,
        pointHoverRadius: rem * 0.4,
        pointHitRadius: 10,
        pointBackgroundColor: colours.alarm,
        pointBorderColor: colours.surface,
        pointBorderWidth: rem * 0.1,
        order: 0,
      },
    ];
  }

  /**
   * Draws the sensor's errors as crosses at the nearer edge.
   * @param {{min: number, max: number}} scale
   * @returns {LineDataset}
   */
  #errors({ min, max }) {
    const { quiet, rem } = palette();
    const inset = ((max - min) * MARGIN) / 3;
    const data = this.#view.errors.map((point) => ({ ...point, y: Math.min(max - inset, Math.max(min + inset, point.y)) }));
    return { label: "error", data, showLine: false, pointStyle: "crossRot", pointRadius: rem * 0.3, pointHitRadius: 6, pointBorderColor: quiet, pointBorderWidth: rem * 0.12, order: 0 };
  }

  /** @param {number} rem */
  #marks(rem) {
    const apart = ((this.#view.to - this.#view.from) * rem * MARK_ROOM) / Math.max(1, this.plot.width);
    const { points } = this.#view;
    // The coloured line shows how long an anomaly lasts, so only its first reading gets a mark.
    const marks = marked(points.map(({ x, isAnomaly }, place) => ({ x, isAnomaly: isAnomaly && !points[place - 1]?.isAnomaly })), apart);
    return points.filter((_, place) => marks[place]);
  }

  /** Fits the visible values and, unless that would flatten the line, the usual range and the limits. */
  #valueScale() {
    let low = Infinity;
    let high = -Infinity;
    for (const { x, y } of this.#view.points) {
      if (x < this.#view.from || x > this.#view.to) continue;
      if (y < low) low = y;
      if (y > high) high = y;
    }
    const reach = REACH * valueScale(low, high, 0).span;
    const [lowest, highest] = low >= high ? [-Infinity, Infinity] : [low - reach, high + reach];
    const { usual, limits } = this.#view;
    for (const value of [...usual.flatMap((one) => [one.low, one.high]), ...boundsOf(limits).map((one) => one.value)].map(drawable)) {
      if (value >= lowest && value <= highest) [low, high] = [Math.min(low, value), Math.max(high, value)];
    }
    if (low > high || (low === 0 && high === 0)) [low, high] = [0, 1];
    const { min, max } = valueScale(low, high, MARGIN);
    return { min, max };
  }

  /** @param {{min: number, max: number}} scale @returns {LineOptions} */
  #options(scale) {
    const colours = palette();
    const font = axisFont();
    const { unit } = this.#view;
    const isUnitLong = unit.length > TICK_UNIT_MAX;
    return {
      animation: false,
      responsive: true,
      maintainAspectRatio: false,
      normalized: true,
      interaction: { mode: "nearest", axis: "x", intersect: false },
      layout: { padding: { top: 6, right: 8 } },
      scales: {
        x: timeAxis(() => this.#view),
        y: {
          ...scale,
          grid: { ...gridLines(), display: !this.#view.isBand },
          ticks: { color: colours.quiet, font, maxTicksLimit: 8, padding: 8, includeBounds: false, callback: (value) => this.#tick(Number(value), isUnitLong ? "" : unit) },
          title: { display: isUnitLong, text: unit, color: colours.quiet, font },
          // A common minimum width keeps the time axes of stacked charts aligned.
          afterFit: (axis) => {
            axis.width = Math.max(axis.width, colours.rem * 4);
          },
        },
      },
      plugins: {
        legend: { display: false },
        tooltip: {
          filter: (item) => item.dataset.label !== "anomaly" && item.parsed.y !== null,
          displayColors: false,
          callbacks: { title: (items) => (items.length ? moment(items[0].parsed.x) : ""), label: (item) => this.#tip(item) },
        },
      },
    };
  }

  /**
   * A series of two words has them at 0 and 1, and nothing between.
   * @param {number} value
   * @param {string} unit
   */
  #tick(value, unit) {
    const { states = [], isBand, points } = this.#view;
    if (isBand) return "";
    const isPair = states.length > 0 && points.every(({ y }) => y === 0 || y === 1);
    return isPair ? (states.find((one) => one.value === value)?.state ?? "") : withUnit(value, unit);
  }

  /** @param {import("chart.js").TooltipItem<"line">} item */
  #tip(item) {
    const { x, y } = item.parsed;
    const { usual, unit, reasonAt, spells = [], states = [], isBand } = this.#view;
    const { error } = /** @type {LinePoint} */ (item.raw);
    if (error !== undefined) return [withUnit(error, unit), t("a sensor error")];
    const begun = spells.filter((one) => one.from <= x);
    const word = (isBand ? begun.at(-1) : states.find((one) => one.value === y))?.state;
    const ranges = usual.filter((one) => one.from <= x && x < one.to).map((one) => t`usually ${withUnit(one.low, "")} to ${withUnit(one.high, unit)}`);
    return [word ?? withUnit(y, unit), ...ranges, ...(/** @type {LinePoint} */ (item.raw).isAnomaly ? [reasonAt(x) || t("unusual")] : [])];
  }
}

/** @param {import("chart.js").PointElement & {raw?: LinePoint}} end Chart.js sets `raw` on the ends of a segment */
const isAnomalous = (end) => end.raw?.isAnomaly;

/** @param {{dataset: {data: unknown[]}, dataIndex: number}} context */
function isAlone({ dataset, dataIndex }) {
  /** @param {number} index */
  const isHole = (index) => (/** @type {LinePoint[]} */ (dataset.data)[index]?.y ?? null) === null;
  return isHole(dataIndex - 1) && isHole(dataIndex + 1);
}
