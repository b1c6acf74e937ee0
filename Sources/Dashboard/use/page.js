// The page that shows what meters have counted, by day or month and by place.

import { axisFont, gridLines } from "../charts/axes.js";
import { hasCharts } from "../charts/time-chart.js";
import { storedSeries } from "../compare/picker.js";
import { field, select } from "../device/editor.js";
import { names } from "../live/names.js";
import { setQuery } from "../parts/address.js";
import { element, mark, say } from "../parts/dom.js";
import { counted, dayOf, isolated, number, shortMonthOf, withUnit } from "../parts/format.js";
import { PlaceSelect } from "../parts/place-select.js";
import { palette } from "../parts/theme.js";
import { tabs } from "../records/tabs.js";
import { t } from "../words/language.js";
import { counters, kindOf, mediumOf, sumUse, unitOfUse } from "./sums.js";

const DAY = 86400000;
const DAYS = 31;
const DEVICES_MAX = 2000;
const NAMED_MAX = 5;
/** The node's periods are those of the plant's time zone. Their noon falls on the same date for most readers. */
const NOON = DAY / 2;

export class UsePage {
  title = t("Use");
  element;
  #site;
  #kind = select("meter", "", []);
  #every;
  #place;
  #said = element("p", { role: "status" });
  #canvas = element("canvas", { role: "img", "aria-label": t("Use as bars. The table below has the figures.") });
  #table = element("table.figures");
  #panel;
  /** @type {import("chart.js").Chart<"bar"> | null} */
  #chart = null;
  /** @type {Awaited<ReturnType<typeof sumUse>> | null} */
  #use = null;
  #wanted;
  #turn = 0;
  #stop = names.onChange(() => this.show());

  /** @param {Site} site @param {URLSearchParams} query */
  constructor(site, query) {
    this.#site = site;
    this.#wanted = query.get("meter") ?? "";
    this.#every = select("every", query.get("every") ?? "", [["1d", t("By day")], ["1mo", t("By month")]]);
    this.#place = new PlaceSelect(query.get("place") ?? "", () => this.show());
    this.#every.addEventListener("change", () => this.show());
    this.#kind.addEventListener("change", () => {
      this.#wanted = this.#kind.value;
      this.show();
    });
    this.#panel = element("section.panel", { hidden: true }, element("div.plot", {}, this.#canvas), element("div.table-area", { tabindex: "0", role: "group", "aria-label": t("Use") }, this.#table));
    const tools = element("div.tools.ends", {}, field(t("Counter"), this.#kind), field(t("Period"), this.#every), this.#place.element);
    this.element = element("div.explore.use", {}, tabs("use"), tools, this.#said, this.#panel);
  }

  async show() {
    const [turn, place, every, now] = [++this.#turn, this.#place.element.value, this.#every.value, this.#site.feed.now];
    const today = new Date(now);
    const from = every === "1d" ? new Date(now - (DAYS - 1) * DAY).setHours(0, 0, 0, 0) : new Date(today.getFullYear() - 1, today.getMonth()).getTime();
    say(this.#said, t("Searching…"));
    mark(this.element, "loading", true);
    try {
      const all = await storedSeries({ place, limit: DEVICES_MAX });
      const kinds = await counters(all, now - DAYS * DAY, now);
      const kind = [this.#wanted, ...kinds.map(kindOf)].find((one) => all.some((series) => kindOf(series) === one));
      const meters = all.filter((series) => kindOf(series) === kind);
      const use = meters.length > 0 ? await sumUse(meters, place, from, now, every) : null;
      if (turn !== this.#turn) return;
      this.#offer([...meters.slice(0, 1), ...kinds.filter((series) => kindOf(series) !== kind)]);
      setQuery({ place, every, meter: kind });
      this.#use = use;
      say(this.#said, use ? this.#sentence(use, meters.length, new Set(all.map(({ id }) => id)).size) : t("No counter has reported here. A metric counts as one once it has only risen for a while."));
      this.redraw();
    } catch (error) {
      if (turn === this.#turn) say(this.#said, t`Not known: ${error.message}.`);
    }
    mark(this.element, "loading", false);
  }

  /** @param {SeriesKey[]} kinds the chosen one first */
  #offer(kinds) {
    this.#kind.replaceChildren(...kinds.map((one) => element("option", { value: kindOf(one), text: [names.metric(one.id, one.type), mediumOf(one), unitOfUse(one)].filter(Boolean).join(", ") })));
  }

  get #unit() {
    return this.#kind.value.split("\t")[1];
  }

  /** @param {Awaited<ReturnType<typeof sumUse>>} use @param {number} meters @param {number} devices */
  #sentence({ periods, uncounted, estimates }, meters, devices) {
    const total = t`In all ${withUnit(sum(periods.flatMap(([, uses]) => uses)), this.#unit)}, from ${counted(meters - uncounted.length, "meter")}.`;
    const named = uncounted.slice(0, NAMED_MAX).map(({ id }) => isolated(names.device(id))).join(", ") + (uncounted.length > NAMED_MAX ? " …" : "");
    return [total, estimates.size > 0 && t("≈ marks an estimate, where readings are missing or wrong."), named && t`Left out, because they did not count in this time: ${named}.`, devices >= DEVICES_MAX && t("Some devices are missing. Choose a smaller place.")].filter(Boolean).join(" ");
  }

  redraw() {
    this.#chart?.destroy();
    this.#chart = null;
    this.#panel.hidden = !this.#use;
    if (!this.#use) return;
    const { parts, periods, estimates } = this.#use;
    const labels = periods.map(([start]) => (this.#every.value === "1d" ? dayOf : shortMonthOf)(start + NOON) + (estimates.has(start) ? " ≈" : ""));
    const head = element("tr", {}, ...[t("Period"), ...parts, t("Sum")].map((text) => element("th", { text, dir: "auto" })));
    const rows = periods.map(([, uses], place) => element("tr", {}, element("th", { scope: "row", text: labels[place] }), ...[...uses, sum(uses)].map((use) => element("td", { text: withUnit(use, this.#unit) }))));
    this.#table.replaceChildren(element("thead", {}, head), element("tbody", {}, ...rows.reverse()));
    if (!hasCharts) return;
    const look = { color: palette().quiet, font: axisFont() };
    this.#chart = new globalThis.Chart(this.#canvas, {
      type: "bar",
      data: { labels, datasets: parts.map((label, part) => ({ label, data: periods.map(([, uses]) => uses[part]), backgroundColor: palette().series[part] })) },
      options: {
        animation: false,
        maintainAspectRatio: false,
        scales: {
          x: { stacked: true, grid: { display: false }, ticks: { ...look, maxRotation: 0, autoSkipPadding: 16 } },
          y: { stacked: true, grid: gridLines(), ticks: { ...look, padding: 6, callback: (value) => number(Number(value)) }, title: { ...look, display: Boolean(this.#unit), text: this.#unit } },
        },
        plugins: { legend: { labels: { ...look, boxWidth: 12 } }, tooltip: { callbacks: { label: ({ dataset, parsed }) => `${dataset.label}: ${withUnit(parsed.y, this.#unit)}` } } },
      },
    });
  }

  changed() {}
  tick() {}

  dispose() {
    this.#turn += 1;
    this.#stop();
    this.#place.dispose();
    this.#chart?.destroy();
  }
}

/** @param {number[]} values */
const sum = (values) => values.reduce((one, other) => one + other, 0);
