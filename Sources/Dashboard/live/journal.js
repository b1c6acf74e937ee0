// The recent notes and the planned work, shared by all pages.

import { list, query, time } from "./api.js";
import { Listeners } from "./listeners.js";
import { onNews, tellOtherTabs } from "./news.js";
import { Poller } from "./poller.js";
import { isObject } from "./shapes.js";

const PACE = { shown: 15000 };
const RECENT_MILLISECONDS = 31 * 86400000;
const NOTES_MAX = 1000;
/** Recurring work is always about to come, so it shows only from a shift before. */
const NEAR_MILLISECONDS = 8 * 3600000;

/** @param {unknown} entry @returns {entry is JournalEntry} */
const isEntry = (entry) => isObject(entry) && typeof entry.id === "string" && typeof entry.written === "string";

/** @param {string} route @param {Record<string, string | number | undefined>} parameters */
export const entries = (route, parameters = {}) => list(route + query(parameters), isEntry);

/** @param {JournalEntry & {recurring?: boolean}} work */
export const isNear = ({ recurring, from = "" }) => !recurring || Date.parse(from) - Date.now() < NEAR_MILLISECONDS;

class Journal {
  /** @type {JournalEntry[]} Latest first. */
  notes = [];
  /** @type {JournalEntry[]} What is in force or still to come. */
  work = [];
  #listeners = new Listeners();
  #poller = new Poller(() => this.#ask(), PACE);

  /** @param {string} id @returns {JournalEntry[]} oldest first */
  ofAlarm(id) {
    return this.notes.filter((note) => note.alarm === id).reverse();
  }

  /** @param {() => void} listener */
  onChange(listener) {
    return this.#listeners.add(listener);
  }

  run() {
    onNews("journal", () => this.#poller.soon());
    return this.#poller.run();
  }

  /** Reloads the entries in all tabs, after the user changed one of any kind. */
  async refresh() {
    tellOtherTabs("journal");
    await this.#poller.now();
    this.#listeners.tell();
  }

  async #ask() {
    const before = JSON.stringify([this.notes, this.work]);
    [this.notes, this.work] = await Promise.all([entries("/notes", { written_since: time(Date.now() - RECENT_MILLISECONDS), limit: NOTES_MAX }), entries("/work").then((all) => all.filter(isNear))]);
    if (JSON.stringify([this.notes, this.work]) !== before) this.#listeners.tell();
    return true;
  }
}

export const journal = new Journal();
