// Alarms or episodes under the day on which they began. Unchanged items keep their elements, so focus and clicks survive.

import { arrange } from "./arrange.js";
import { element, focusedElement, lastChild } from "./dom.js";
import { episodeItem } from "./episode-item.js";
import { dateOf } from "./format.js";

export class EpisodeList {
  element = element("div.days");
  /** @type {Map<string, HTMLElement>} */
  #items = new Map();
  /** @type {Map<string, {section: HTMLElement, items: HTMLElement[]}>} */
  #days = new Map();

  /** @param {HistoryEntry[]} entries newest first @param {number} now */
  show(entries, now) {
    const focused = focusedElement()?.closest(".episode")?.getAttribute("data-episode");
    const [items, days] = [this.#items, this.#days];
    [this.#items, this.#days] = [new Map(), new Map()];
    for (const entry of entries) {
      const [known, fresh] = [items.get(entry.id), episodeItem(entry, now)];
      const item = known?.textContent === fresh.textContent ? known : fresh;
      const date = dateOf(Date.parse(entry.start));
      const day = this.#days.get(date) ?? { section: days.get(date)?.section ?? daySection(date), items: [] };
      day.items.push(item);
      this.#days.set(date, day);
      this.#items.set(entry.id, item);
    }
    for (const day of this.#days.values()) arrange(lastChild(day.section), day.items);
    arrange(this.element, [...this.#days.values()].map((day) => day.section));
    if (focused) this.#items.get(focused)?.querySelector("a")?.focus({ preventScroll: true });
  }
}

/** @param {string} date */
const daySection = (date) => element("section", { "aria-label": date }, element("h2.day", { text: date }), element("ol.episodes"));
