// The page of one device: its alarms, and a chart for each metric over a shared time range.

import { DeviceAlarms } from "../device/device-alarms.js";
import { DeviceJournal } from "../device/device-journal.js";
import { button } from "../device/editor.js";
import { exportReadings } from "../device/export.js";
import { DeviceHead } from "../device/head.js";
import { Limits } from "../device/limits.js";
import { MetricList } from "../device/metric-list.js";
import { PastEvents } from "../device/past-events.js";
import { RangeBar } from "../device/range-bar.js";
import { DueList } from "../due/list.js";
import { alarms } from "../live/alarms.js";
import * as api from "../live/api.js";
import { names } from "../live/names.js";
import { may, onSessionChange } from "../live/session.js";
import { currentQuery, setQuery } from "../parts/address.js";
import { element, say } from "../parts/dom.js";
import { counted, moment } from "../parts/format.js";
import { refusal, unstoredItem } from "../parts/refused.js";
import { t } from "../words/language.js";

const ASK_EVERY_MILLISECONDS = 10000;
/** A live chart is redrawn after it has moved by this fraction of its range, which is a pixel or two. */
const MOVED_SHARE = 0.001;
/** The page opens on the last day, or on less if the device's readings are younger. */
const OPENING_MILLISECONDS = 86400000;
const PROBE_POINTS = 50;
/** The opening range is this many times as long as the oldest alarm, to show what came before. */
const ALARM_ROOM = 1.2;

export class DevicePage {
  element;
  /** @type {DeviceContext} */
  #context;
  #head;
  #bar;
  /** @type {MetricList} */
  #metrics;
  #past;
  #journal;
  #due;
  #alarms;
  #part = {
    refused: element("p.notice", { hidden: true }),
    stale: element("p.notice", { hidden: true }),
    none: element("p.quiet", { text: t("asking…") }),
    stored: element("p.hint"),
    reasons: element("ul"),
    unstored: element("details.hint.unstored", { hidden: true }, element("summary", { text: t("Values that were not stored in the last day") })),
  };
  /** @type {StoredDevice | null} */
  #stored = null;
  #askAt = Infinity;
  #hasNews = false;
  #drawnTo = 0;
  #isDisposed = false;
  #stops;

  /** @param {Site} site @param {URLSearchParams} query @param {string} id */
  constructor(site, query, id) {
    this.#bar = new RangeBar(site.feed, query, { moved: () => this.#metrics.charts.forEach((chart) => chart.draw()), settled: () => this.#load() });
    const limits = new Limits(id, () => this.#metrics.arrange());
    this.#journal = new DeviceJournal(id, { noted: () => this.#metrics.charts.forEach((chart) => chart.draw()), struck: () => this.#reloadStored() });
    const [notes, types] = [() => this.#journal.notes, () => [...this.#metrics.types].sort()];
    this.#context = { site, id, range: this.#bar.range, moved: this.#bar.moved, limits, notes, types, choose: (type) => this.#metrics.choose(type) };
    this.#metrics = new MetricList(this.#context, query);
    this.#head = new DeviceHead(this.#context, this.#metrics.types, () => this.#askStored());
    this.#due = new DueList(site, "", id);
    this.#past = new PastEvents(this.#context);
    this.#alarms = new DeviceAlarms(this.#context, (current) => {
      this.#metrics.takeAlarms(current);
      this.#past.show(current);
    });
    // Following an alarm's link to its limit would rebuild this page and lose the range.
    this.#alarms.element.addEventListener("click", (event) => {
      const row = event.target instanceof Element ? event.target.closest(".alarm-limit")?.closest(".alarm") : null;
      const alarm = this.#alarms.current.find((one) => one.id === row?.getAttribute("data-alarm"));
      if (alarm && this.#metrics.editLimit(alarm.type)) event.preventDefault();
    });
    this.#bar.element.append(this.#metrics.finder, button("export", t("Export"), () => exportReadings(this.#context, this.#metrics.found)), this.#bar.editor.element);
    const { refused, stale, none, stored, unstored, reasons } = this.#part;
    unstored.append(reasons);
    const hint = element("p.hint", { text: t("Drag over a chart to look closer, with Shift to move along; double-click goes back. Keys: arrows, + and −, 0.") });
    this.element = element("div.device-page", {}, this.#head.element, refused, stale, this.#journal.work, this.#alarms.element, this.#due.element, this.#bar.element, this.#past.element, none, this.#metrics.element, this.#journal.element, hint, stored, unstored);
    // A hidden tab receives no readings, so its charts have a gap when it returns.
    const returned = () => document.visibilityState === "visible" && this.#load();
    document.addEventListener("visibilitychange", returned);
    this.#stops = [
      () => document.removeEventListener("visibilitychange", returned),
      site.onEpisodes((episodes) => (this.#hasNews ||= episodes.some((episode) => episode.device_id === id))),
      alarms.onChange(() => this.#alarms.ask()),
      names.onChange(() => this.#showNames()),
      onSessionChange(() => this.#showNames()),
    ];
  }

  get title() {
    return names.device(this.#context.id);
  }

  async show() {
    const { site, id } = this.#context;
    this.#metrics.add(site.history.types(id));
    this.#showNames();
    this.#due.show();
    this.changed();
    if (this.#bar.isChosen) this.#metrics.start();
    await this.#ask();
    if (!this.#bar.isChosen) await this.#suggestRange();
    if (this.#isDisposed) return;
    this.#metrics.start();
    this.#past.load();
    if (currentQuery().get("edit") === "limit" && may("operate")) this.#metrics.editLimit(undefined, currentQuery().get("limit") ?? "");
    setQuery({ edit: "", limit: "" });
  }

  /** Picks a range that shows the alarms' start and the device's recent readings. */
  async #suggestRange() {
    const { site, id } = this.#context;
    const now = site.feed.now;
    const [type] = this.#metrics.found;
    const [oldest] = type ? await api.history(id, type, now - OPENING_MILLISECONDS, now, PROBE_POINTS).catch(() => []) : [];
    const last = site.fleet.get(id)?.time ?? Date.parse(this.#stored?.last_heard ?? "");
    const ages = [last, ...this.#alarms.current.map((alarm) => Date.parse(alarm.start))].map((time) => (now - time) * ALARM_ROOM || 0);
    this.#bar.suggest(Math.max(oldest ? Math.min(OPENING_MILLISECONDS, now - Date.parse(oldest.timestamp)) : 0, ...ages), last);
  }

  /** The points that the page has heard itself may be among those struck out. */
  #reloadStored() {
    const { site, id } = this.#context;
    for (const type of this.#metrics.types) site.history.forgetAfter(id, type, 0);
    this.#load();
  }

  #load() {
    this.#context.range.tick(this.#context.site.feed.now);
    for (const chart of this.#metrics.charts) chart.load();
    this.#past.load();
  }

  async #ask() {
    this.#askAt = Infinity;
    await Promise.all([this.#alarms.ask(), this.#askStored(), this.#journal.ask(), this.#context.limits.refresh()]);
    this.#askAt = performance.now() + ASK_EVERY_MILLISECONDS;
  }

  /** Loads the stored details: first contact, number of readings, and metric types, which an inactive device needs. */
  async #askStored() {
    const { id } = this.#context;
    let refused = null;
    let isUnheard = false;
    let trouble = t("It sent nothing yet.");
    try {
      this.#stored = await api.device(id);
      refused = this.#stored.rejected ?? null;
    } catch (error) {
      isUnheard = error.status === 404;
      if (isUnheard) [refused] = await api.rejected({ device: id }).catch(() => []);
      // A new sensor shows the history of the old one before its own first reading.
      if (isUnheard && names.predecessor(id)) this.#metrics.add((await api.device(names.predecessor(id)).catch(() => null))?.types ?? []);
      const unknown = refused ? t("Nothing of it was accepted yet.") : t("There is no such device.");
      trouble = isUnheard ? unknown : t`Not known: ${error.message}.`;
    }
    if (this.#isDisposed) return;
    this.#head.showReplacement(this.#stored, isUnheard);
    this.#part.refused.hidden = !refused;
    if (refused) say(this.#part.refused, refusal(refused));
    const reasons = this.#stored?.unstored ?? refused?.reasons ?? [];
    this.#part.unstored.hidden = reasons.length === 0;
    this.#part.reasons.replaceChildren(...reasons.map(unstoredItem));
    say(this.#part.none, trouble);
    const stored = this.#stored;
    if (stored && Array.isArray(stored.types)) {
      this.#metrics.add(stored.types.filter((type) => typeof type === "string"));
      say(this.#part.stored, t`Known since ${moment(Date.parse(stored.first_seen))}; ${counted(stored.readings, "reading")} stored.`);
    }
    this.changed();
  }

  #showNames() {
    this.#head.showNames();
    this.#alarms.show();
  }

  changed() {
    this.#metrics.add(this.#context.site.fleet.get(this.#context.id)?.metrics.keys() ?? []);
    this.#metrics.showValues();
    this.#part.none.hidden = this.#metrics.types.size > 0;
    this.#head.showState(this.#stored);
  }

  tick() {
    const { site, range, limits } = this.#context;
    const hasMoved = range.tick(site.feed.now) && Math.abs(range.to - this.#drawnTo) >= MOVED_SHARE * (range.following ?? 0);
    if (hasMoved) this.#drawnTo = range.to;
    for (const chart of this.#metrics.charts) chart.tick(hasMoved);
    this.#due.tick();
    const isDue = performance.now() >= this.#askAt;
    if (isDue) this.#ask();
    if (isDue || this.#hasNews) this.#past.load();
    this.#hasNews = false;
    this.#head.showState(this.#stored);
    const trouble = alarms.trouble || limits.trouble;
    this.#part.stale.hidden = !trouble;
    say(this.#part.stale, trouble && t`${alarms.trouble ? t("Alarms") : t("Limits")} may be missing or out of date: ${trouble}.`);
  }

  redraw() {
    for (const chart of this.#metrics.charts) chart.redraw();
  }

  dispose() {
    this.#isDisposed = true;
    for (const stop of this.#stops) stop();
    for (const part of [this.#bar, this.#metrics, this.#alarms, this.#journal, this.#due]) part.dispose();
  }
}
