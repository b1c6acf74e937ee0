// The alarms that have not ended, shared by all pages.

import * as api from "./api.js";
import { Listeners } from "./listeners.js";
import { onNews, tellOtherTabs } from "./news.js";
import { Poller } from "./poller.js";

/** The stream does not carry other people's actions, so the list is polled. A hidden tab needs it for its title. */
const PACE = { shown: 2000, hidden: 15000 };
const PRIORITIES = ["low", "medium", "high"];

/**
 * Orders alarms by priority, then the longest first.
 * @param {Alarm} one
 * @param {Alarm} other
 */
export function gravestFirst(one, other) {
  const graver = PRIORITIES.indexOf(other.priority) - PRIORITIES.indexOf(one.priority);
  return graver || ((one.start === other.start ? one.id < other.id : one.start < other.start) ? -1 : 1);
}

export class Alarms {
  /** @type {Alarm[]} Gravest first. The array is replaced when an alarm changes. */
  list = [];
  isKnown = false;
  /** Why the list may be old; empty while it is current. */
  trouble = "";
  #text = "";
  /** @type {Map<string, Alarm[]>} */
  #byDevice = new Map();
  #listeners = new Listeners();
  #poller = new Poller(() => this.#ask(), PACE);

  constructor() {
    onNews("alarms", () => this.refreshSoon());
  }

  /** @param {string} id */
  ofDevice(id) {
    return this.#byDevice.get(id) ?? [];
  }

  /** @param {() => void} listener */
  onChange(listener) {
    return this.#listeners.add(listener);
  }

  run() {
    return this.#poller.run();
  }

  /** Reloads the list in all tabs, after an action of the user. */
  refresh() {
    tellOtherTabs("alarms");
    return this.#poller.now();
  }

  refreshSoon() {
    this.#poller.soon();
  }

  async #ask() {
    const [text, trouble] = [this.#text, this.trouble];
    try {
      this.#take(await api.alarms());
      this.trouble = "";
    } catch (error) {
      this.trouble = error.message;
    }
    if (text !== this.#text || trouble !== this.trouble) this.#listeners.tell();
    return this.trouble === "";
  }

  /** @param {Alarm[]} list */
  #take(list) {
    const text = JSON.stringify(list);
    if (text === this.#text) return;
    this.#text = text;
    this.isKnown = true;
    this.list = list.sort(gravestFirst);
    this.#byDevice = new Map();
    for (const alarm of list) {
      for (const id of alarm.members ?? [alarm.device_id]) this.#byDevice.set(id, [...this.ofDevice(id), alarm]);
    }
  }
}

export const alarms = new Alarms();
