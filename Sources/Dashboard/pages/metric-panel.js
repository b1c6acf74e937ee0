// The panel of one metric: its name, current value, chart and limits.

import { canRest } from "../device/clause-words.js";
import { Editor, button } from "../device/editor.js";
import { isTogether } from "../device/events.js";
import { exportReadings } from "../device/export.js";
import { metricForm } from "../device/forms.js";
import { LimitForm } from "../device/limit-form.js";
import { heldFor, limitText, newLimit, proposedBound } from "../device/limits.js";
import { MetricChart } from "../device/metric-chart.js";
import { formulaForm, formulaText } from "../device/sensor-forms.js";
import { serviceForm } from "../due/forms.js";
import { names } from "../live/names.js";
import { may } from "../live/session.js";
import { element, mark, say } from "../parts/dom.js";
import { explainRow } from "../parts/explain.js";
import { when } from "../parts/format.js";
import { more } from "../parts/more.js";
import { noteForm, strikeForm } from "../records/forms.js";
import { t } from "../words/language.js";

/** @type {Record<string, string>} */
const ROLE_NOTES = { stored: t("Only stored: limits raise alarms, unusual values do not"), dropped: t("Dropped: new values are not stored") };

export class MetricPanel {
  element;
  chart;
  #context;
  #type;
  #part;
  #more;
  #rare;
  #editor = new Editor();
  /** @type {LimitForm | null} */
  #limitForm = null;
  /** @type {((point: ChartPoint) => unknown) | null} Tells the open form of a click on the chart. */
  #pickPoint = null;
  #settings = "";
  #valid = "";

  /** @param {DeviceContext} context @param {string} type */
  constructor(context, type) {
    this.#context = context;
    this.#type = type;
    this.element = element("section.metric-panel", { data: { type } });
    this.chart = new MetricChart(context, type, { element: this.element, limits: () => this.#bounds(), pick: (value) => this.#draft?.pick(value), pickPoint: (point) => this.#pickPoint?.(point) });
    this.#part = {
      name: element("button.metric-title", { type: "button", dir: "auto", title: t`${type}: show first and large`, on: { click: () => context.choose(type) } }),
      value: element("b.now-value"),
      alarm: element("span.priority", { text: t("Alarm"), hidden: true }),
      reason: element("span.now-reason"),
      limit: button("limit", t("Add limit"), () => this.editLimit(newLimit(context.id, type))),
      rename: button("name-metric", t("Name, unit"), () => this.#editor.open(metricForm(context.id, type))),
      note: button("note-metric", t("Note"), () => this.#openPicking(noteForm({ device_id: context.id, type }, Math.min(context.range.to, context.site.feed.now)))),
      strike: button("strike", t("Strike out"), () => this.#openPicking(strikeForm(context.id, type, this.chart.oddest))),
      service: button("service", t("Service"), () => this.#editor.open(serviceForm(context.id, type, () => this.#editor.close()))),
      compare: element("a.button.small", { text: t("Compare"), href: `#/compare?${new URLSearchParams({ series: `${context.id}\t${type}` })}`, data: { act: "compare" } }),
      save: button("export-metric", t("CSV"), () => exportReadings(context, [type])),
      legend: element("div.chart-keys"),
    };
    const { name, value, alarm, reason, limit, rename, note, strike, service, compare, save, legend } = this.#part;
    [this.#more, this.#rare] = more("more-metric", rename, note, strike, service, compare, save);
    const head = element("header.metric-head", {}, element("h2", {}, name), value, alarm, reason, element("div.metric-acts", {}, limit, this.#more, this.#rare));
    this.element.append(head, this.#editor.element, this.chart.element, legend);
  }

  /**
   * Shows what users have set: name, unit and limits.
   * @param {boolean} isChosen
   */
  showSettings(isChosen) {
    const { id, limits } = this.#context;
    const [name, unit, own] = [names.metric(id, this.#type), names.unit(id, this.#type), limits.of(this.#type)];
    const role = ROLE_NOTES[names.role(id, this.#type)];
    const formula = names.formula(id, this.#type);
    const settings = JSON.stringify([name, unit, role, formula && formulaText(id, formula), names.states(id, this.#type), own, own.map((limit) => limit.while && limitText(limit, unit, this.#type, id)), isChosen, may("operate"), names.isKnown]);
    const valid = JSON.stringify(names.valid(id, this.#type));
    // The node marks errors by the valid range, so a new one changes the chart's data.
    if (this.#valid && valid !== this.#valid) this.chart.load();
    this.#valid = valid;
    if (settings === this.#settings) return;
    this.#settings = settings;
    const part = this.#part;
    say(part.name, name);
    part.name.setAttribute("aria-pressed", String(isChosen));
    mark(this.element, "chosen", isChosen);
    this.element.setAttribute("aria-label", name);
    this.chart.element.setAttribute("aria-label", t`Chart of ${name}. Arrow keys move along, plus and minus zoom, 0 goes back.`);
    for (const control of [part.limit, part.rename, part.note, part.strike, part.service, part.compare, part.save, this.#more]) control.setAttribute("aria-label", `${control.textContent}: ${name}`);
    part.limit.hidden = part.rename.hidden = part.note.hidden = part.strike.hidden = part.service.hidden = !may("operate");
    // A metric that nobody has named yet needs that first.
    if (names.isKnown && name === this.#type && !unit && this.#rare.contains(part.rename)) this.#more.before(part.rename);
    const keys = own.map((limit) => {
      const text = limitText(heldFor(limit, this.#type), unit, this.#type, id);
      const data = { rests: String(canRest(limit)) };
      if (!may("operate")) return element("span.limit-key", { text, data });
      return element("button.limit-key", { type: "button", text, data, title: t("Change or remove this limit"), on: { click: () => this.editLimit(limit) } });
    });
    const bound = own.length === 0 && may("operate") ? proposedBound(this.#type, unit) : null;
    if (bound) {
      const text = t`Be warned days before it reaches ${bound.low ?? bound.high} %`;
      keys.push(button("propose-limit", text, () => this.editLimit({ ...newLimit(id, this.#type), ...bound, priority: "medium" })));
    }
    if (formula) {
      const [text, click] = [`= ${formulaText(id, formula)}`, () => this.#editor.open(formulaForm(this.#context, this.#type))];
      keys.push(may("operate") ? element("button.link", { type: "button", text, data: { act: "formula" }, on: { click } }) : element("span", { text }));
    }
    part.legend.replaceChildren(this.chart.legend, this.chart.spent, ...keys, this.chart.forecast, this.chart.errors, this.chart.learning, ...(role ? [element("span.quiet", { text: role })] : []));
    this.chart.draw();
  }

  /** @param {MetricRow | undefined} row the newest reading @param {Alarm | undefined} alarm the metric's active alarm */
  show(row, alarm) {
    const part = this.#part;
    const result = !row ? "unscored" : row.isSilent ? "silent" : isTogether(row) ? "normal" : row.result;
    const reason = row && (result === "anomaly" || result === "learning" || row.isError) ? explainRow(this.#context.id, row) : "";
    mark(this.element, "result", result);
    mark(this.element, "alarm", alarm?.priority ?? "");
    mark(part.alarm, "priority", alarm?.priority ?? "");
    part.alarm.toggleAttribute("hidden", !alarm);
    say(part.value, row ? names.value(this.#context.id, this.#type, row.value) : "");
    // The list of alarms gives an alarm's reason, so the panel does not repeat it.
    say(part.reason, row?.isSilent ? t`silent since ${when(row.time)}` : alarm ? "" : reason);
    if (row) this.chart.take(row, reason);
  }

  /** @param {ValueLimit} limit */
  editLimit(limit) {
    this.#limitForm = new LimitForm(this.#context, this.#type, limit, () => this.chart.draw());
    this.#editor.open(this.#limitForm);
  }

  /** @param {import("../device/editor.js").Form & {pick(point: ChartPoint): unknown}} form */
  #openPicking(form) {
    this.#editor.open({ ...form, closed: () => (this.#pickPoint = null) });
    this.#pickPoint = form.pick;
  }

  get #draft() {
    return this.#limitForm?.isOpen ? this.#limitForm : null;
  }

  /** @returns {Bounds[]} the limits, one of them perhaps as it stands in its form */
  #bounds() {
    const draft = this.#draft;
    const others = this.#context.limits.of(this.#type).filter((limit) => limit.id !== draft?.id);
    return [...others.map((limit) => ({ ...heldFor(limit, this.#type), canRest: canRest(limit) })), ...(draft ? [draft.bounds] : [])];
  }
}
