// The panels of a device's metrics: the chosen one first, then those with an alarm, then the rest by name.

import { names } from "../live/names.js";
import { MetricPanel } from "../pages/metric-panel.js";
import { setQuery } from "../parts/address.js";
import { arrange } from "../parts/arrange.js";
import { element, mark, say } from "../parts/dom.js";
import { count, counted } from "../parts/format.js";
import { hasWords } from "../parts/search.js";
import { t } from "../words/language.js";
import { metricOf } from "./events.js";

/** Up to this many metrics get the full width and no search field. */
const FEW = 4;
/** The search reaches the metrics beyond this number. */
const PANELS_MAX = 1000;
/** A chart is made once scrolling has paused this long, so that passing a panel costs no request. */
const WAKE_MILLISECONDS = 80;
const NEAR = "300px";
const { compare } = new Intl.Collator(undefined, { numeric: true });

export class MetricList {
  element = element("div.panels");
  #search = element("input.search", { type: "search", dir: "auto", placeholder: t("Search metrics"), "aria-label": t("Search metrics"), on: { input: () => this.#searched() } });
  #count = element("span.quiet", { role: "status" });
  finder = element("div.metric-finder", { hidden: true }, this.#search, this.#count);
  /** @type {Set<string>} */
  types = new Set();
  /** @type {string[]} The metrics that match the search, in order. */
  found = [];
  /** @type {Map<string, MetricPanel>} */
  #panels = new Map();
  /** @type {Map<string, Alarm>} Active alarms by metric, gravest first. */
  #alarms = new Map();
  /** @type {Set<MetricPanel>} */
  #near = new Set();
  #sight = new IntersectionObserver((entries) => this.#see(entries), { rootMargin: NEAR });
  #timer = 0;
  #isStarted = false;
  #wasSearching;
  #context;
  #chosen;

  /** @param {DeviceContext} context @param {URLSearchParams} query */
  constructor(context, query) {
    this.#context = context;
    this.#chosen = query.get("type") ?? "";
    this.#search.value = query.get("q") ?? "";
    this.#wasSearching = this.#search.value !== "";
  }

  get charts() {
    return [...this.#near].map((panel) => panel.chart);
  }

  /** Allows the charts to load, once the range is settled. */
  start() {
    this.#isStarted = true;
    for (const chart of this.charts) chart.wake();
  }

  /** @param {Iterable<string>} types */
  add(types) {
    const before = this.types.size;
    for (const type of types) this.types.add(type);
    if (this.types.size > before) this.arrange();
  }

  /** @param {Alarm[]} alarms gravest first */
  takeAlarms(alarms) {
    this.#alarms.clear();
    for (const alarm of alarms) if (alarm.end === null && !this.#alarms.has(metricOf(alarm))) this.#alarms.set(metricOf(alarm), alarm);
    this.arrange();
  }

  /** @param {string} type */
  choose(type) {
    this.#chosen = type === this.#chosen ? "" : type;
    setQuery({ type: this.#chosen }, { push: true });
    this.arrange();
    this.#panels.get(type)?.element.scrollIntoView({ block: "center" });
  }

  #searched() {
    const isSearching = this.#search.value !== "";
    setQuery({ q: this.#search.value }, { push: isSearching !== this.#wasSearching });
    this.#wasSearching = isSearching;
    this.arrange();
    if (this.element.getBoundingClientRect().top < 0) this.element.scrollIntoView();
  }

  arrange() {
    const { id } = this.#context;
    const words = this.#search.value;
    const named = [...this.types].map((type) => ({ type, name: names.metric(id, type) }));
    const matching = named.filter(({ type, name }) => hasWords(`${type}\n${name}\n${names.unit(id, type)}`, words));
    const byName = matching.sort((one, other) => compare(one.name, other.name)).map((one) => one.type);
    this.found = [...new Set([...[this.#chosen, ...this.#alarms.keys()].filter((type) => byName.includes(type)), ...byName])];
    const shown = new Set(this.found.slice(0, PANELS_MAX));
    for (const [type, panel] of this.#panels) if (!shown.has(type)) this.#drop(type, panel);
    arrange(this.element, [...shown].map((type) => (this.#panels.get(type) ?? this.#make(type)).element));
    for (const [type, panel] of this.#panels) panel.showSettings(type === this.#chosen);
    mark(this.element, "many", shown.size > FEW);
    if (this.types.size > FEW || words) this.finder.hidden = false;
    const part = shown.size < this.types.size ? t`${count(shown.size)} of ` : "";
    say(this.#count, `${part}${counted(this.types.size, "metric")}${shown.size < this.found.length ? t("; search for the others") : ""}`);
    this.showValues();
  }

  /**
   * Opens the form of the limit whose id is `wanted`, or else of the one that a metric has broken.
   * @returns {boolean} whether the page shows such a limit
   */
  editLimit(type = this.#chosen, wanted = "") {
    const limits = this.#context.limits.of(type);
    const limit = limits.find(({ id }) => id === (wanted || this.#alarms.get(type)?.finding?.limit_id)) ?? (wanted ? undefined : limits[0]);
    const panel = this.#panels.get(type);
    if (limit) panel?.editLimit(limit);
    return Boolean(limit && panel);
  }

  showValues() {
    const rows = this.#context.site.fleet.get(this.#context.id)?.metrics;
    for (const [type, panel] of this.#panels) panel.show(rows?.get(type), this.#alarms.get(type));
  }

  /** @param {string} type */
  #make(type) {
    const panel = new MetricPanel(this.#context, type);
    this.#panels.set(type, panel);
    this.#sight.observe(panel.element);
    return panel;
  }

  /** @param {string} type @param {MetricPanel} panel */
  #drop(type, panel) {
    this.#sight.unobserve(panel.element);
    this.#near.delete(panel);
    this.#panels.delete(type);
    panel.chart.sleep();
    panel.element.remove();
  }

  /** @param {IntersectionObserverEntry[]} entries */
  #see(entries) {
    for (const { target, isIntersecting } of entries) {
      const panel = this.#panels.get(target.getAttribute("data-type") ?? "");
      if (panel?.element !== target) continue;
      if (isIntersecting) this.#near.add(panel);
      else if (this.#near.delete(panel)) panel.chart.sleep();
    }
    clearTimeout(this.#timer);
    if (this.#isStarted) this.#timer = setTimeout(() => this.start(), WAKE_MILLISECONDS);
  }

  dispose() {
    clearTimeout(this.#timer);
    for (const [type, panel] of this.#panels) this.#drop(type, panel);
    this.types.clear();
    this.#sight.disconnect();
  }
}
