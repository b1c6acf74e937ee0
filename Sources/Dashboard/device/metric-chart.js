// The chart in a metric's panel. Its canvas and its data exist only while the panel is near the screen.

import { Gestures } from "../charts/gestures.js";
import { boundsOf } from "../charts/guides.js";
import { isContact, spellsOf } from "../charts/state-band.js";
import { TimeChart, hasCharts } from "../charts/time-chart.js";
import { durations } from "../compare/figures.js";
import { alarms } from "../live/alarms.js";
import { names } from "../live/names.js";
import { deviceAddress } from "../parts/address.js";
import { element, mark, say } from "../parts/dom.js";
import { counted, isStateCode, moment, number, when, withUnit } from "../parts/format.js";
import { textOf } from "../records/entries.js";
import { t } from "../words/language.js";
import { Series } from "./series.js";

/** The chart requests two points for each pixel, within these bounds. */
const POINTS_MIN = 200;
const POINTS_MAX = 2400;
const RANGES_NAMED_MAX = 3;

/** The line of a forecast is drawn back over the two days that it was fitted to. */
const FITTED_MILLISECONDS = 2 * 86400000;

/**
 * A note about a span stays in view while any part of the span does.
 * @param {JournalEntry} note
 * @param {number} from the start of the chart
 */
function markOf(note, from) {
  const { at = "", to = at } = note;
  return { x: Math.max(Date.parse(at), Math.min(from, Date.parse(to))), text: textOf(note) ?? "" };
}

/** @param {Alarm[]} ofSeries @returns {{x: number, y: number}[]} the ends of the line to the limit, if one is forecast */
function forecastLine(ofSeries) {
  const { peak = "", value, finding } = ofSeries.find(({ what, end }) => what === "forecast" && !end) ?? {};
  const { seconds, bound } = finding ?? {};
  if (!seconds || bound === undefined || typeof value !== "number") return [];
  const [now, ahead] = [Date.parse(peak), seconds * 1000];
  return [{ x: now - FITTED_MILLISECONDS, y: value - ((bound - value) * FITTED_MILLISECONDS) / ahead }, { x: now + ahead, y: bound }];
}

export class MetricChart {
  #note = element("p.plot-note", { hidden: true });
  element = element("div.plot", { tabindex: "0", role: "group" }, this.#note);
  legend = element("span.usual-key");
  spent = element("span.spent-key", { hidden: true });
  errors = element("span.quiet.error-key", { hidden: true });
  forecast = element("a.forecast-key", { hidden: true, text: t("Trend to the limit"), title: t("Show the days until then") });
  learning = element("span.quiet.learning-note", { hidden: true });
  /** @type {{canvas: HTMLCanvasElement, chart: TimeChart, series: Series} | null} */
  #awake = null;
  #hasGrown = false;
  #context;
  #type;
  #panel;
  #gestures;

  /**
   * @param {DeviceContext} context
   * @param {string} type
   * @param {{element: HTMLElement, limits(): Bounds[], pick(value: number): void, pickPoint(point: ChartPoint): void}} panel
   */
  constructor(context, type, panel) {
    this.#context = context;
    this.#type = type;
    this.#panel = panel;
    this.#gestures = new Gestures(this.element, () => this.#awake?.chart.plot ?? { left: 0, width: this.element.clientWidth }, context.moved);
    this.element.addEventListener("click", (event) => {
      const value = this.#awake?.chart.valueAt(event.clientY) ?? null;
      if (value === null || this.#gestures.wasDrag(event)) return;
      panel.pick(value);
      const time = this.#awake?.chart.timeAt(event.clientX) ?? NaN;
      const nearest = this.#most(({ x }) => -Math.abs(x - time));
      if (nearest) panel.pickPoint(nearest);
    });
  }

  /** The reading on screen that is furthest from their median. */
  get oddest() {
    const values = (this.#awake?.series.points ?? []).map(({ y }) => y).sort((one, other) => one - other);
    return this.#most(({ y }) => Math.abs(y - values[values.length >> 1]));
  }

  /** @param {(point: ChartPoint) => number} measure @returns {ChartPoint | undefined} */
  #most(measure) {
    const { from, to } = this.#context.range;
    return this.#awake?.series.points.filter(({ x }) => x >= from && x <= to).sort((one, other) => measure(other) - measure(one))[0];
  }

  wake() {
    if (this.#awake) return;
    const canvas = element("canvas", { role: "img", "aria-label": t("Loading") });
    this.element.prepend(canvas);
    this.#awake = { canvas, chart: new TimeChart(canvas), series: new Series(this.#context, this.#type) };
    this.load();
  }

  sleep() {
    this.#awake?.chart.clear();
    this.#awake?.canvas.remove();
    this.#awake = null;
    delete this.#panel.element.dataset.loading;
  }

  load() {
    if (this.#awake) mark(this.#panel.element, "loading", true);
    this.#reload();
  }

  async #reload() {
    const awake = this.#awake;
    const isNewest = await awake?.series.load(Math.min(POINTS_MAX, Math.max(POINTS_MIN, 2 * this.element.clientWidth)), () => this.draw());
    if (!isNewest || awake !== this.#awake) return;
    mark(this.#panel.element, "loading", false);
    this.draw();
    const { id, range } = this.#context;
    const hasSpells = Number(this.#panel.element.dataset.spells) > 0;
    const spent = hasSpells ? await durations({ id, type: this.#type }, range.from, range.to).catch(() => "") : "";
    say(this.spent, spent);
    this.spent.hidden = spent === "";
  }

  /** @param {MetricRow} row @param {string} reason */
  take(row, reason) {
    if (this.#awake?.series.take(row, reason)) this.#hasGrown = true;
  }

  /** @param {boolean} hasMoved whether the range has followed the clock visibly */
  tick(hasMoved) {
    if (!this.#awake || this.#gestures.isBusy) return;
    if (this.#awake.series.isDue) this.#reload();
    if (hasMoved || this.#hasGrown) this.draw();
  }

  redraw() {
    this.#awake?.chart.clear();
    this.draw();
  }

  /**
   * Takes the words that have no opposite out of the line, for the band.
   * @param {ChartPoint[]} all
   */
  #words(all) {
    const { id, range } = this.#context;
    const states = names.states(id, this.#type);
    const end = Math.min(range.to, Date.now());
    if (!states.some(({ value }) => isStateCode(value)) && !all.some(({ y }) => isStateCode(y))) {
      const spells = isContact(all, states) ? spellsOf(all, (value) => ({ value, state: names.value(id, this.#type, value) }), end) : [];
      return { states, points: all, spells, isBand: false };
    }
    const isWord = (/** @type {number} */ y) => isStateCode(y) || states.some(({ value }) => value === y);
    const spells = spellsOf(all, (value) => (isWord(value) ? { value, state: names.value(id, this.#type, value) } : undefined), end);
    const isBand = all.every(({ y }) => isWord(y));
    return { states, spells, isBand, points: isBand ? all.map((point) => ({ ...point, y: 0.5 })) : all.filter(({ y }) => !isStateCode(y)) };
  }

  draw() {
    if (!this.#awake?.series.isLoaded) return;
    this.#hasGrown = false;
    const { chart, series, canvas } = this.#awake;
    const { id, range } = this.#context;
    const { from, to } = range;
    const unit = names.unit(id, this.#type);
    const usual = series.usual.filter((one) => one.to > from && one.from < to);
    const limits = this.#panel.limits();
    const measured = series.points.filter((point) => point.error === undefined);
    const errors = series.points.filter((point) => point.error !== undefined && point.x >= from && point.x <= to);
    const words = this.#words(measured);
    const forecast = forecastLine(alarms.ofDevice(id).filter(({ type }) => type === this.#type));
    const notes = this.#context.notes().filter(({ type = this.#type }) => type === this.#type).map((note) => markOf(note, from));
    chart.show({ from, to, notes, errors, gaps: series.gaps, usual, limits, forecast, unit, reasonAt: (x) => series.reasonAt(x), ...words });
    const points = measured.filter((point) => point.x >= from && point.x <= to);
    const anomalies = points.filter((point) => point.isAnomaly).length;
    const drawn = { points: points.length, anomalies, errors: errors.length, band: usual.length, forecast: forecast.length > 0, spells: words.spells.length, limits: boundsOf(limits).map((one) => one.value).join(" ") };
    for (const [name, value] of Object.entries(drawn)) mark(this.#panel.element, name, value);
    this.forecast.hidden = forecast.length === 0;
    if (forecast.length > 0) {
      const horizon = String(forecast[1].x + FITTED_MILLISECONDS / 4);
      this.forecast.href = deviceAddress(id, { type: this.#type, from: String(forecast[0].x - 3 * FITTED_MILLISECONDS), to: horizon, horizon });
    }
    say(this.legend, usualText(usual, unit));
    this.errors.hidden = errors.length === 0;
    say(this.errors, t`✕ Sensor error, last ${withUnit(errors.at(-1)?.y, unit)}`);
    this.learning.hidden = Number.isNaN(series.learnsUntil);
    if (!this.learning.hidden) say(this.learning, t`Learning what is usual until about ${when(series.learnsUntil)}. Until then only limits, silence and sudden leaps raise alarms.`);
    const values = points.map((point) => point.y);
    const written = (/** @type {number} */ value) => names.value(id, this.#type, value);
    const extent = words.isBand ? [...new Set(values)].map(written).join(", ") : t`lowest ${written(Math.min(...values))}, highest ${written(Math.max(...values))}`;
    const facts = t`${extent}, last ${written(values.at(-1) ?? NaN)}, ${counted(anomalies, "unusual reading")}`;
    canvas.setAttribute("aria-label", t`${names.metric(id, this.#type)} from ${moment(from)} to ${moment(to)}: ${values.length > 0 ? facts : t("no readings")}`);
    let note = points.length === 0 ? t`No ${errors.length > 0 ? t("measurements") : t("readings")} in this period.` : series.marksTrouble && t`Unusual readings may be unmarked: ${series.marksTrouble}.`;
    if (series.trouble) note = `${points.length > 0 ? t("Readings may be missing") : t("No history")}: ${series.trouble}.`;
    if (!hasCharts) note = t("Charts are off: the charting library is not on this node (Debian package libjs-chart.js).");
    this.#note.hidden = note === "";
    say(this.#note, note);
  }
}

/**
 * Joins the ranges that overlap, so that separate set-points stay separate.
 * @param {UsualSpan[]} usual
 * @param {string} unit
 */
function usualText(usual, unit) {
  /** @type {UsualRange[]} */
  const joined = [];
  for (const { low, high } of [...usual].sort((one, other) => one.low - other.low)) {
    const last = joined.at(-1);
    if (last && low <= last.high) last.high = Math.max(last.high, high);
    else joined.push({ low, high });
  }
  const texts = joined.map(({ low, high }) => (low === high ? withUnit(low, unit) : t`${number(low)} to ${withUnit(high, unit)}`));
  return joined.length > RANGES_NAMED_MAX ? t("Usual range") : joined.length > 0 ? t`Usually ${texts.join(t(" or "))}` : "";
}
