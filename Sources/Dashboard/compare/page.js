// The page that lays up to eight series over each other, and over their own past. The address holds all of it.

import { askGaps } from "../charts/gaps.js";
import { Gestures } from "../charts/gestures.js";
import { isContact, spellsOf } from "../charts/state-band.js";
import { YEARS } from "../charts/time-range.js";
import { Editor, button, field, input, mistake, select } from "../device/editor.js";
import { RangeBar } from "../device/range-bar.js";
import { history } from "../live/api.js";
import { names } from "../live/names.js";
import { may } from "../live/session.js";
import { deviceAddress, setQuery } from "../parts/address.js";
import { element, mark, say } from "../parts/dom.js";
import { exact, isStateCode, isolated, moment, parseNumber } from "../parts/format.js";
import { tabs } from "../records/tabs.js";
import { t } from "../words/language.js";
import { CompareChart } from "./chart.js";
import { durations, extremes } from "./figures.js";
import { Picker, keyOf, labelOf } from "./picker.js";
import { SavedViews, viewForm } from "./views.js";

const SERIES_MAX = 8;
const POINTS = 1200;
const DAY = 86400000;
/** A live range is reloaded at this interval, or after this share of its length if that is longer. */
const RELOAD_MILLISECONDS = 30000;
const RELOAD_SHARE = 0.002;
/** By the days to go back. 52 weeks keep the days of the week together. */
const SHIFTS = [["", t("Nothing earlier")], ["1", t("The day before")], ["7", t("The week before")], ["364", t("The year before")]];

/** @param {string | null} text rows between line ends, with tabs between their cells */
const rowsOf = (text) => (text ?? "").split("\n").filter(Boolean).map((row) => row.split("\t"));

export class ComparePage {
  title = t("Compare");
  element;
  #site;
  /** @type {SeriesKey[]} */
  #series;
  /** @type {Map<string, (number | null)[]>} The fixed ends of the axes, by unit. */
  #fixed;
  /** @type {ComparedLine[]} */
  #lines = [];
  #shift;
  #bar;
  #canvas = element("canvas", { role: "img" });
  #note = element("p.plot-note");
  #chart = new CompareChart(this.#canvas);
  #rows = element("tbody");
  #picker = new Picker((series) => this.#choose([...this.#series, series]));
  #views = new SavedViews();
  #turn = 0;
  #dueAt = Infinity;
  #stop = names.onChange(() => this.show());

  /** @param {Site} site @param {URLSearchParams} query */
  constructor(site, query) {
    this.#site = site;
    this.#series = rowsOf(query.get("series")).slice(0, SERIES_MAX).map(([id, type = ""]) => ({ id, type }));
    this.#fixed = new Map(rowsOf(query.get("axes")).map(([unit, ...ends]) => [unit, ends.map((end) => (end && Number.isFinite(Number(end)) ? Number(end) : null))]));
    this.#bar = new RangeBar(site.feed, query, { moved: () => this.redraw(), settled: () => this.show() }, YEARS);
    this.#bar.suggest(DAY, Infinity);
    this.#shift = select("before", query.get("before") ?? "", SHIFTS);
    this.#shift.setAttribute("aria-label", t("Also show"));
    this.#shift.addEventListener("change", () => this.#shiftChosen());
    const editor = new Editor();
    const axes = button("axes", t("Fix an axis"), () => this.#lines.length > 0 && editor.open(this.#axesForm()));
    const save = may("operate") ? button("save-view", t("Save this view"), () => editor.open(viewForm(this.#series[0]?.id))) : null;
    this.#bar.element.append(this.#shift, axes, save ?? "", this.#bar.editor.element, editor.element);
    const plot = element("div.plot", { tabindex: "0", role: "group", "aria-label": t("Chart. Arrow keys move along, plus and minus zoom, 0 goes back.") }, this.#canvas, this.#note);
    new Gestures(plot, () => this.#chart.plot, this.#bar.moved);
    const head = element("tr", {}, ...[t("Series"), t("Minimum"), t("Mean"), t("Maximum")].map((text) => element("th", { text })), element("td"));
    const table = element("div.table-area", {}, element("table.figures", {}, element("thead", {}, head), this.#rows));
    this.element = element("div.explore.compare", {}, tabs("compare"), this.#picker.element, this.#bar.element, element("section.panel", {}, plot, table), this.#views.element);
    this.#views.ask();
  }

  /** @param {SeriesKey[]} series */
  #choose(series) {
    this.#series = series;
    setQuery({ series: series.map(keyOf).join("\n") }, { push: true });
    this.show();
  }

  #shiftChosen() {
    setQuery({ before: this.#shift.value }, { push: true });
    this.#bar.suggest(Number(this.#shift.value) * DAY || DAY, Infinity);
    this.show();
  }

  #axesForm() {
    const units = [...new Set(this.#lines.map(({ unit }) => unit))];
    const ends = units.map((unit) => ["low", "high"].map((name, end) => input(name, exact(this.#fixed.get(unit)?.[end] ?? ""), { size: "7" })));
    const fields = units.map((unit, place) => element("div.editor-pair", {}, field(t`${isolated(unit || t("No unit"))}, from`, ends[place][0]), field(t("to"), ends[place][1])));
    const save = () => {
      const values = ends.map((pair) => pair.map(({ value }) => (value.trim() ? parseNumber(value) : null)));
      const wrong = values.findIndex(([low, high]) => !((low ?? -Infinity) < (high ?? Infinity)));
      if (wrong >= 0) throw mistake(ends[wrong][1], t("type a number above the first"));
      this.#fixed = new Map(units.map((unit, place) => [unit, values[place]]));
      setQuery({ axes: [...this.#fixed].filter(([, pair]) => pair.some((end) => end !== null)).map((row) => row.flat().join("\t")).join("\n") }, { push: true });
      this.redraw();
    };
    return { title: t("Fix an axis"), word: t("Show"), fields: [...fields, element("p.editor-hint", { text: t("An empty end follows the values.") })], save };
  }

  async show() {
    const turn = ++this.#turn;
    const { range } = this.#bar;
    range.tick(this.#site.feed.now);
    if (this.#series.length > 0) setQuery(range.query);
    this.#picker.show(this.#series.map(keyOf));
    this.#picker.element.hidden = this.#series.length >= SERIES_MAX;
    mark(this.element, "loading", true);
    this.#dueAt = Infinity;
    const shifts = [...new Set([0, Number(this.#shift.value) * DAY])];
    const lines = await Promise.all(this.#series.flatMap((series, colour) => shifts.map((shift) => this.#load(series, colour, shift))));
    if (turn !== this.#turn) return;
    this.#lines = lines;
    this.element.style.setProperty("--bands", String(lines.filter(({ spells }) => spells.length > 0).length));
    if (range.following !== null || lines.some(({ trouble }) => trouble)) this.#dueAt = performance.now() + Math.max(RELOAD_MILLISECONDS, (range.following ?? 0) * RELOAD_SHARE);
    const rows = lines.map((line) => this.#row(line));
    if (rows.map((row) => row.textContent).join("") !== this.#rows.textContent) this.#rows.replaceChildren(...rows);
    this.redraw();
    mark(this.element, "loading", false);
  }

  /** @param {SeriesKey} series @param {number} colour @param {number} shift @returns {Promise<ComparedLine>} */
  async #load(series, colour, shift) {
    const { id, type } = series;
    const [from, to] = [this.#bar.range.from - shift, this.#bar.range.to - shift];
    const label = labelOf(series) + (shift > 0 ? ` (${this.#shift.selectedOptions[0].text})` : "");
    /** @type {ComparedLine} */
    const line = { series, label, colour, shift, unit: names.unit(id, type), written: (value) => names.value(id, type, value), states: names.states(id, type), spells: [], points: [], figures: [], trouble: "" };
    try {
      const rows = await history(id, type, from, to, POINTS);
      const points = rows.filter(({ error }) => !error).map(({ timestamp, value, result }) => ({ x: Date.parse(timestamp) + shift, y: value, isAnomaly: result === "anomaly" }));
      const isBand = isContact(points, line.states);
      line.spells = spellsOf(points, (value) => (isBand || isStateCode(value) ? { value, state: line.written(value) } : undefined), Math.min(to, this.#site.feed.now) + shift);
      line.points = isBand ? [] : points.filter(({ y }) => !isStateCode(y));
      line.gaps = await askGaps(id, type, line.points.map(({ x }) => ({ x: x - shift })), POINTS);
      const figures = await (line.spells.length > 0 && line.points.length === 0 ? durations : extremes)(series, from, to);
      line.figures = typeof figures === "string" ? [figures] : figures.map(line.written);
    } catch (error) {
      line.trouble = error.message;
    }
    return line;
  }

  /** @param {ComparedLine} line */
  #row({ series, label, colour, shift, spells, figures, trouble }) {
    const key = element("span.line-key", { data: { earlier: shift > 0 } });
    key.style.color = `var(--series-${colour})`;
    const texts = trouble ? [t`Not known: ${trouble}.`] : figures.length > 0 ? figures : [t("no readings")];
    const click = () => this.#choose(this.#series.filter((other) => keyOf(other) !== keyOf(series)));
    const remove = shift > 0 ? null : element("button.link", { type: "button", text: "✕", "aria-label": t`Remove ${label}`, on: { click } });
    const name = element("th", { scope: "row" }, key, element("a", { href: deviceAddress(series.id, { type: series.type }), dir: "auto", text: label }));
    return element("tr", { data: { band: spells.length > 0 } }, name, ...texts.map((text) => element("td", { text, colspan: texts.length === 1 && 3 })), element("td", {}, remove));
  }

  redraw() {
    const { range } = this.#bar;
    this.#chart.show(this.#lines, range, this.#fixed);
    this.#canvas.setAttribute("aria-label", t`From ${moment(range.from)} to ${moment(range.to)}. The table below has the figures.`);
    this.#note.hidden = this.#series.length > 0;
    say(this.#note, t("Add up to eight series above."));
  }

  changed() {}

  tick() {
    if (performance.now() >= this.#dueAt) this.show();
  }

  dispose() {
    this.#turn += 1;
    this.#stop();
    this.#chart.clear();
    for (const part of [this.#bar, this.#views]) part.dispose();
  }
}
