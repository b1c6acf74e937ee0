// The value limits that apply to one device, by its id or by a pattern.

import { boundsOf } from "../charts/guides.js";
import { counted, exact, isolated } from "../parts/format.js";
import * as requests from "./requests.js";

/** A limit's id has at most 64 characters, and ends with a random part. */
const ID_STEM_MAX = 48;
/** @type {Record<string, string>} */
const TIME_UNITS = { s: "second", m: "minute", h: "hour", d: "day" };

/**
 * Splits a pattern at its wildcards. As on the node, `\*` is a star and `\\` a backslash.
 * @param {string} pattern
 */
function literalsOf(pattern) {
  const parts = [""];
  for (const [token, escaped] of pattern.matchAll(/\\([\\*])|./gs)) {
    if (token === "*") parts.push("");
    else parts[parts.length - 1] += escaped ?? token;
  }
  return parts;
}

/** @param {string} pattern */
export const hasWildcard = (pattern) => literalsOf(pattern).length > 1;

/** @param {string} pattern @param {string} id */
export function matchesPattern(pattern, id) {
  const [first, ...middle] = literalsOf(pattern);
  const last = middle.pop();
  if (last === undefined) return id === first;
  let start = first.length;
  for (const part of middle) {
    const found = id.indexOf(part, start);
    if (found < 0) return false;
    start = found + part.length;
  }
  return id.startsWith(first) && id.endsWith(last) && start <= id.length - last.length;
}

/** @param {string} delay such as `10m` */
export const delayText = (delay) => (delay === "0s" ? "at once" : `after ${counted(Number.parseInt(delay), TIME_UNITS[delay.slice(-1)])}`);

/** @param {ValueLimit} limit @param {string} unit */
export function limitText(limit, unit) {
  const bounds = boundsOf([limit]).map(({ side, value }) => `${side} ${exact(value)} ${isolated(unit)}`.trim());
  const group = limit.devices === "*" ? " · all devices" : hasWildcard(limit.devices) ? ` · all ${isolated(limit.devices)}` : "";
  return `Warn ${bounds.join(" or ")} ${delayText(limit.for)} · ${limit.priority} priority${group}`;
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
  return { id, type, devices: device.replace(/[\\*]/g, "\\$&"), low: null, high: null, hysteresis: null, for: "1m", priority: "medium" };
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
    return this.#list.filter((limit) => limit.type === type);
  }

  async refresh() {
    const round = ++this.#round;
    try {
      const list = await requests.limits();
      this.trouble = "";
      if (round === this.#round) this.#take(list);
    } catch (error) {
      this.trouble = error.message;
    }
  }

  /** @param {ValueLimit} limit */
  async put(limit) {
    const stored = await requests.putLimit(limit);
    this.#take([...this.#list.filter((one) => one.id !== limit.id), stored]);
  }

  /** @param {string} id */
  async remove(id) {
    await requests.deleteLimit(id).catch((error) => {
      if (error.status !== 404) throw error;
    });
    this.#take(this.#list.filter((one) => one.id !== id));
  }

  /** @param {ValueLimit[]} all */
  #take(all) {
    this.#round += 1;
    const list = all.filter((limit) => matchesPattern(limit.devices, this.#device)).sort((one, other) => (one.id < other.id ? -1 : 1));
    if (JSON.stringify(list) === JSON.stringify(this.#list)) return;
    this.#list = list;
    this.#changed();
  }
}
