// Sorts the devices of a place: by state, by name, or by the value of a metric.

import { PRIORITIES } from "../alarms/facts.js";
import { names } from "../live/names.js";
import { renew } from "../parts/arrange.js";
import { element } from "../parts/dom.js";
import { isStateCode, isolated } from "../parts/format.js";
import { t } from "../words/language.js";
import { conditionOf, isChosen, sortedMetric } from "./condition.js";

/** Only the metrics that most devices have are on offer. */
const METRICS_MAX = 12;
const { compare } = new Intl.Collator(undefined, { numeric: true });

/** @param {Device} device @param {number} now */
function stateRank(device, now) {
  const rank = PRIORITIES.indexOf(conditionOf(device).priority);
  return rank >= 0 ? rank : PRIORITIES.length + (device.isSilent || device.isUnanswered ? 0 : device.isLatelyAnomalous(now) ? 1 : 2);
}

/** @param {Device} device @param {string} metric @returns {number} NaN without a present value; a temperature is in °C */
function valueOf(device, metric) {
  const row = [...device.metrics.values()].find(({ type }) => isChosen(device.id, type, metric));
  if (!row || row.isSilent || row.isError) return NaN;
  const unit = names.unit(device.id, row.type);
  return unit === "°F" ? (row.value - 32) / 1.8 : unit === "K" ? row.value - 273.15 : row.value;
}

export class Sorting {
  element;
  #choice;
  /** @type {PlaceGroup} One object, so that the cards keep their place in the page. */
  #group = { place: "", title: "", devices: [], alarmed: 0 };
  /** @type {Device[]} Kept between calls, because comparing names is slow. */
  #byName = [];
  #revision = -1;

  /** @param {PlantChoice} choice @param {(change: Partial<PlantChoice>) => void} choose */
  constructor(choice, choose) {
    this.#choice = choice;
    this.element = element("select.select", { name: "sort", "aria-label": t("Order of the devices"), on: { change: (event) => choose({ sort: event.currentTarget.value }) } });
  }

  /**
   * Devices that lack the value come last, and equal ones go by name.
   * @param {Device[]} devices
   * @param {number} now
   * @returns {PlaceGroup[]} one group without a title
   */
  group(devices, now) {
    const own = new Set(devices);
    if (this.#revision !== names.revision || own.size !== this.#byName.length || !this.#byName.every((device) => own.has(device))) {
      this.#revision = names.revision;
      this.#byName = [...devices].sort((one, other) => compare(names.device(one.id), names.device(other.id)) || compare(names.place(one.id), names.place(other.id)));
    }
    this.#offer(devices);
    const { sort } = this.#choice;
    const [metric, sign] = [sortedMetric(sort), sort.startsWith("high:") ? -1 : 1];
    const ranked = this.#byName.map((device) => ({ device, rank: metric ? sign * valueOf(device, metric) : sort === "name" ? 0 : stateRank(device, now) }));
    ranked.sort((one, other) => Number(Number.isNaN(one.rank)) - Number(Number.isNaN(other.rank)) || one.rank - other.rank || 0);
    return [Object.assign(this.#group, { devices: ranked.map(({ device }) => device) })];
  }

  /**
   * Metrics go by their names, since sensors of different makes have different types for one thing.
   * @param {Device[]} devices
   */
  #offer(devices) {
    /** @type {Map<string, number>} */
    const counts = new Map();
    for (const { id, metrics } of devices) {
      for (const { type, value } of metrics.values()) {
        const name = names.metric(id, type);
        if (!isStateCode(value)) counts.set(name, (counts.get(name) ?? 0) + 1);
      }
    }
    const { sort } = this.#choice;
    const common = [...counts].sort((one, other) => other[1] - one[1]).slice(0, METRICS_MAX).map(([name]) => name);
    const metrics = [...new Set([...common, sortedMetric(sort)])].filter(Boolean).sort(compare);
    const byValue = metrics.flatMap((name) => [[`high:${name}`, t`${isolated(name)}, highest first`], [`low:${name}`, t`${isolated(name)}, lowest first`]]);
    renew(this.element, [["", t("Alarms first")], ["name", t("By name")], ...byValue].map(([value, text]) => element("option", { value, text })));
    if (this.element.value !== sort) this.element.value = sort;
  }
}
