// The value limits that apply to one device. The node says which metrics each one covers.

import { boundsOf } from "../charts/guides.js";
import { names } from "../live/names.js";
import { exact, isolated, parseNumber } from "../parts/format.js";
import { t } from "../words/language.js";
import { lengthText, timesTexts } from "./clause-words.js";
import * as requests from "./requests.js";

/** A limit's id has at most 64 characters, and ends with a random part. */
const ID_STEM_MAX = 48;

/** In a pattern, `\*` is a star and `\\` a backslash. */
const ESCAPES = /\\([\\*])/g;

/** @param {string} pattern */
export const hasWildcard = (pattern) => pattern.replace(ESCAPES, "").includes("*");

/** @param {ValueLimit} limit @returns {string} the one device that it names, or "" for a pattern */
export const deviceOf = ({ devices }) => (hasWildcard(devices) ? "" : devices.replace(ESCAPES, "$1"));

/** @param {string} name */
const escaped = (name) => name.replace(/[\\*]/g, "\\$&");
/**
 * Returns the `type` of a limit on just this metric.
 * @param {string} type
 */
export const ownType = (type) => (type.includes("*") ? escaped(type) : type);

/** @param {string} delay such as `10m` */
export const delayText = (delay) => (delay === "0s" ? t("at once") : t`after ${lengthText(delay)}`);

/**
 * @param {HTMLInputElement} control
 * @param {string} unit may follow the number
 * @returns {number | null} null if the field is empty or not a number
 */
export function boundIn(control, unit) {
  const text = control.value.trim();
  const value = parseNumber(/^\D/.test(unit) && text.endsWith(unit) ? text.slice(0, -unit.length) : text);
  return Number.isNaN(value) ? null : value;
}

/** @param {ValueLimit} limit @param {string} unit @param {string} device one that it covers */
export function limitRule(limit, unit, device = limit.devices) {
  const bounds = boundsOf([limit]).map(({ side, value }) => `${t(side)} ${exact(value)} ${isolated(unit)}`.trim());
  const states = (limit.is ?? []).map((state) => t`on ${isolated(state)}`);
  return [t`Warn ${[...bounds, ...states].join(t(" or "))} ${delayText(limit.for)} · ${t(limit.priority)} priority`, ...timesTexts(limit, device)].join(" · ");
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

/** @param {{devices: string, kind?: string}} limit one whose pattern has a wildcard */
export function groupText({ devices, kind }) {
  if (!kind) return devices === "*" ? t("all devices") : t`all ${isolated(devices)}`;
  return t`all “${isolated(kind)}” devices` + (devices === "*" ? "" : ` (${isolated(devices)})`);
}

/**
 * Describes a limit on the panel of the metric `type`, with what else it applies to.
 * @param {ValueLimit} limit
 * @param {string} unit
 * @param {string} type
 * @param {string} device
 */
export function limitText(limit, unit, type, device) {
  const { devices, place, kind } = limit;
  const group = hasWildcard(devices) ? groupText(limit) : kind && t`as long as its kind is “${isolated(kind)}”`;
  const others = [limit.type !== ownType(type) && t`every ${isolated(limit.type)}`, group, place && t`in ${isolated(place)}`, limit.instead_of && t("an exception to a shared limit")];
  return [limitRule(limit, unit, device), ...others].filter(Boolean).join(" · ");
}

/**
 * Says what a limit applies to: "temperature of all tank-* in Cellar".
 * @param {ValueLimit} limit
 */
export function scopeText({ type, devices, place, kind }) {
  const id = devices.replace(ESCAPES, "$1");
  const own = isolated(names.device(id)) + (kind ? ` (${isolated(kind)})` : "");
  const subject = hasWildcard(devices) ? t`${isolated(type)} of ${groupText({ devices, kind })}` : t`${isolated(names.metric(id, type))} of ${own}`;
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
  return { id, type: ownType(type), devices: escaped(device), low: null, high: null, hysteresis: null, for: "1m", priority: "high" };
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
    // The end of an exception brings back the limit that it has displaced.
    await this.refresh();
  }

  /** @param {ValueLimit[]} list */
  #take(list) {
    this.#round += 1;
    if (JSON.stringify(list) === JSON.stringify(this.#list)) return;
    this.#list = list;
    this.#changed();
  }
}
