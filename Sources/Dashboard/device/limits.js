// The value limits that apply to one device. The node says which metrics each one covers.

import { boundsOf } from "../charts/guides.js";
import { names } from "../live/names.js";
import { counted, exact, isolated } from "../parts/format.js";
import { t } from "../words/language.js";
import * as requests from "./requests.js";

/** A limit's id has at most 64 characters, and ends with a random part. */
const ID_STEM_MAX = 48;
/** @type {Record<string, string>} */
const TIME_UNITS = { s: "second", m: "minute", h: "hour", d: "day" };

/** In a pattern, `\*` is a star and `\\` a backslash. */
const ESCAPES = /\\([\\*])/g;

/** @param {string} pattern */
export const hasWildcard = (pattern) => pattern.replace(ESCAPES, "").includes("*");

/** @param {string} name */
const escaped = (name) => name.replace(/[\\*]/g, "\\$&");
/**
 * Returns the `type` of a limit on just this metric.
 * @param {string} type
 */
export const ownType = (type) => (type.includes("*") ? escaped(type) : type);

/** @param {string} delay such as `10m` */
export const delayText = (delay) => (delay === "0s" ? t("at once") : t`after ${counted(Number.parseInt(delay), TIME_UNITS[delay.slice(-1)])}`);

/** @param {ValueLimit} limit @param {string} unit */
export function limitRule(limit, unit) {
  const bounds = boundsOf([limit]).map(({ side, value }) => `${t(side)} ${exact(value)} ${isolated(unit)}`.trim());
  const states = (limit.is ?? []).map((state) => t`on ${isolated(state)}`);
  return t`Warn ${[...bounds, ...states].join(t(" or "))} ${delayText(limit.for)} · ${t(limit.priority)} priority`;
}

/**
 * How a limit is converted for a metric of its device, if a replacement has brought another unit.
 * @param {ValueLimit} limit
 * @param {string} type
 */
export const conversionOf = (limit, type) => limit.converted?.find((one) => one.type === type);

/**
 * A limit with its bounds in the unit of this metric. It is for showing, and must not be saved.
 * @param {ValueLimit} limit
 * @param {string} type
 */
export function heldFor(limit, type) {
  const { low, high } = conversionOf(limit, type) ?? limit;
  return { ...limit, low, high };
}

/** @param {string} devices a pattern with a wildcard */
const groupText = (devices) => (devices === "*" ? t("all devices") : t`all ${isolated(devices)}`);

/**
 * Describes a limit on the panel of the metric `type`, with what else it applies to.
 * @param {ValueLimit} limit
 * @param {string} unit
 * @param {string} type
 */
export function limitText(limit, unit, type) {
  const { devices, place } = limit;
  const others = [limit.type !== ownType(type) && t`every ${isolated(limit.type)}`, hasWildcard(devices) && groupText(devices), place && t`in ${isolated(place)}`];
  return [limitRule(limit, unit), ...others].filter(Boolean).join(" · ");
}

/**
 * Says what a limit applies to: "temperature of all tank-* in Cellar".
 * @param {ValueLimit} limit
 */
export function scopeText({ type, devices, place }) {
  const id = devices.replace(ESCAPES, "$1");
  const subject = hasWildcard(devices) ? t`${isolated(type)} of ${groupText(devices)}` : t`${isolated(names.metric(id, type))} of ${isolated(names.device(id))}`;
  return place ? t`${subject} in ${isolated(place)}` : subject;
}

/**
 * Returns a limit without bounds, under an id that replaces no other limit.
 * @param {string} device
 * @param {string} type
 * @returns {ValueLimit}
 */
export function newLimit(device, type) {
  const stem = `${device}-${type}`.match(/\w+/g)?.join("-").slice(0, ID_STEM_MAX) ?? "limit";
  const id = `${stem}-${crypto.getRandomValues(new Uint32Array(1))[0].toString(36)}`;
  return { id, type: ownType(type), devices: escaped(device), low: null, high: null, hysteresis: null, for: "1m", priority: "medium" };
}

/**
 * The bound at which a battery or a disk needs attention, if the metric looks like the percentage of one.
 * @param {string} type
 * @param {string} unit
 * @returns {Partial<ValueLimit> | null}
 */
export function proposedBound(type, unit) {
  const metric = type.replace(/\[.*/, "");
  if (unit !== "%" && !/percent|pct/i.test(metric)) return null;
  if (/batt/i.test(metric)) return { low: 20 };
  if (!/disk|storage|filesystem/i.test(metric)) return null;
  return /free|avail/i.test(metric) ? { low: 10 } : { high: 90 };
}

export class Limits {
  /** Why the limits may be old; empty while they are current. */
  trouble = "";
  /** @type {ValueLimit[]} */
  #list = [];
  #round = 0;
  #device;
  #changed;

  /** @param {string} device @param {() => void} changed */
  constructor(device, changed) {
    this.#device = device;
    this.#changed = changed;
  }

  /** @param {string} type */
  of(type) {
    return this.#list.filter((limit) => limit.metrics?.includes(type));
  }

  async refresh() {
    const round = ++this.#round;
    try {
      const list = await requests.limitsOf(this.#device);
      this.trouble = "";
      if (round === this.#round) this.#take(list);
    } catch (error) {
      this.trouble = error.message;
    }
  }

  /** @param {ValueLimit} limit @returns {Promise<ValueLimit>} the limit as the node stored it */
  async put(limit) {
    const stored = await requests.putLimit(limit);
    await this.refresh();
    return stored;
  }

  /** @param {string} id */
  async remove(id) {
    await requests.deleteLimit(id);
    this.#take(this.#list.filter((one) => one.id !== id));
  }

  /** @param {ValueLimit[]} list */
  #take(list) {
    this.#round += 1;
    if (JSON.stringify(list) === JSON.stringify(this.#list)) return;
    this.#list = list;
    this.#changed();
  }
}
