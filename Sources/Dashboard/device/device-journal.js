// The notes, the planned work and the struck readings of one device.

import { entries, isNear, journal } from "../live/journal.js";
import { element } from "../parts/dom.js";
import { EntryList } from "../records/entries.js";
import { t } from "../words/language.js";

const LISTED_MAX = 200;

export class DeviceJournal {
  /** @type {JournalEntry[]} */
  notes = [];
  #list = new EntryList();
  #work = new EntryList();
  work = element("div.notice.planned", { hidden: true }, this.#work.element);
  element = element("section.panel.device-journal", { hidden: true }, element("h2", { text: t("Notes and corrections") }), this.#list.element);
  /** @type {string | null} */
  #strikes = null;
  #id;
  #listener;
  dispose = journal.onChange(() => this.ask());

  /** @param {string} id @param {{noted(): void, struck(): void}} listener */
  constructor(id, listener) {
    this.#id = id;
    this.#listener = listener;
  }

  async ask() {
    const asked = Promise.all(["/notes", "/history/strike", "/work"].map((route) => entries(route, { device_id: this.#id, limit: LISTED_MAX })));
    // The page reports a store that is away.
    const [notes, strikes, work] = await asked.catch(() => []);
    if (!notes) return;
    const isNoted = JSON.stringify(notes) !== JSON.stringify(this.notes);
    this.notes = notes;
    this.#list.show([...notes, ...strikes].sort((one, other) => Date.parse(other.written) - Date.parse(one.written)), this.#id);
    const near = work.filter(isNear);
    this.#work.show(near, this.#id);
    [this.element.hidden, this.work.hidden] = [notes.length + strikes.length === 0, near.length === 0];
    const struck = strikes.map(({ id }) => id).join();
    if (struck !== (this.#strikes ?? struck)) this.#listener.struck();
    else if (isNoted) this.#listener.noted();
    this.#strikes = struck;
  }
}
