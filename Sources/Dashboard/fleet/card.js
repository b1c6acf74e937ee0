// The card of one device. Each metric has its own line and scale beside its name, so colour is free to mean an alarm.

import { Sparkline } from "../charts/sparkline.js";
import { isUnusual } from "../device/events.js";
import { names } from "../live/names.js";
import { deviceAddress } from "../parts/address.js";
import { arrange } from "../parts/arrange.js";
import { clone, find, mark, say } from "../parts/dom.js";
import { explainRow } from "../parts/explain.js";
import { counted, isStateCode, span, timeOfDay } from "../parts/format.js";
import { t } from "../words/language.js";
import { conditionOf, metricsOf, showPick, stampOf } from "./condition.js";

const METRICS_MAX = 4;

export class Card {
  element = clone("card-template");
  device;
  isVisible = false;
  #link = find(this.element, "a.device-link");
  #more = find(this.element, "a.card-more");
  #pick = find(this.element, "input.pick");
  #heard = find(this.element, ".heard");
  /** @type {Map<string, Row>} */
  #rows = new Map();
  #history;
  #stamp = "";

  /** @param {Device} device @param {PointHistory} history */
  constructor(device, history) {
    this.device = device;
    this.#history = history;
    this.element.dataset.device = device.id;
    this.#link.href = this.#more.href = deviceAddress(device.id);
  }

  /** The metrics on the card. */
  get types() {
    return [...this.#rows.keys()];
  }

  /**
   * @param {number} now
   * @param {string} chosen the metric in the page's filter
   * @param {Set<string>} selected
   * @returns {boolean} whether the lines are stale; the caller then schedules `draw`
   */
  show(now, chosen, selected) {
    const { device } = this;
    showPick(this.#pick, device.id, selected);
    say(this.#heard, now < device.time ? t`measured at ${timeOfDay(device.time)}` : t`measured ${span(now - device.time)} ago`);
    const stamp = stampOf(device, chosen);
    if (stamp === this.#stamp) return false;
    this.#stamp = stamp;
    const { priority, word } = conditionOf(device);
    mark(this.element, "status", word);
    mark(this.element, "priority", priority);
    mark(this.element, "result", device.isAnomalous ? "anomaly" : "calm");
    say(this.#link, names.device(device.id));
    say(find(this.element, ".status-text"), t(word));
    const shown = metricsOf(device, METRICS_MAX, chosen);
    this.#rows = new Map(shown.map((metric) => [metric.row.type, this.#rows.get(metric.row.type) ?? new Row(device.id, metric)]));
    for (const metric of shown) this.#rows.get(metric.row.type)?.show(metric);
    arrange(find(this.element, ".metrics"), [...this.#rows.values()].map((row) => row.element));
    this.#more.hidden = device.metrics.size === shown.length;
    say(this.#more, counted(device.metrics.size - shown.length, "more metric"));
    return this.isVisible;
  }

  draw() {
    const { id, metrics } = this.device;
    for (const [type, row] of this.#rows) {
      // In a large fleet or device, the history follows a series only once it has a first point.
      const newest = metrics.get(type);
      if (newest && !newest.isError) this.#history.add(id, type, newest.time, newest.value, isUnusual(newest));
      row.draw(this.#history.points(id, type));
    }
  }
}

class Row {
  element = clone("metric-template");
  #line = new Sparkline();
  #id;
  #metric;

  /** @param {string} id @param {ShownMetric} metric */
  constructor(id, metric) {
    this.#id = id;
    this.#metric = metric;
    this.element.dataset.type = metric.row.type;
    this.#part("graph").append(this.#line.element);
  }

  /** @param {string} name */
  #part(name) {
    return find(this.element, `.${name}`);
  }

  /** @param {ShownMetric} metric */
  show(metric) {
    const { row, priority, word } = (this.#metric = metric);
    const name = names.metric(this.#id, row.type);
    mark(this.element, "result", row.result);
    mark(this.element, "silent", row.isSilent);
    mark(this.element, "priority", priority);
    say(this.#part("type"), name);
    say(this.#part("value"), names.value(this.#id, row.type, row.value));
    say(this.#part("badge"), t(word));
    this.element.title = `${name}: ${explainRow(this.#id, row)}`;
  }

  /** @param {HistoryPoint[]} points empty if the history is full; the line then shows the last values */
  draw(points) {
    const { row, priority } = this.#metric;
    const values = points.length > 0 ? points.map((point) => point[1]) : row.trail;
    // The numbers of words have no order, so each word gets a level of its own.
    const levels = values.some(isStateCode) ? [...new Set(values)] : null;
    const label = (/** @type {number} */ value) => names.value(this.#id, row.type, levels ? levels[value] : value, "");
    const scale = this.#line.draw(levels ? values.map((value) => levels.indexOf(value)) : values, priority, points.map((point) => point[0]));
    const length = points.length > 1 ? span(points[points.length - 1][0] - points[0][0]) : "";
    mark(this.#part("graph"), "points", values.length);
    mark(this.#part("graph"), "drawn", scale !== null);
    say(this.#part("scale-high"), scale ? label(scale.high) : "");
    say(this.#part("scale-low"), scale ? label(scale.low) : "");
    say(this.#part("scale-time"), length && t`over ${length}`);
    const said = scale ? t`from ${label(scale.low)} to ${label(scale.high)}${length && t` in ${length}`}` : t("no points yet");
    this.#part("graph").setAttribute("aria-label", t`Graph: ${said}`);
  }
}
