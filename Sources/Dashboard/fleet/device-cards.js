// The view for small fleets: one card for each device, under the heading of its place.

import { arrange } from "../parts/arrange.js";
import { element, find, say } from "../parts/dom.js";
import { count } from "../parts/format.js";
import { t } from "../words/language.js";
import { Card } from "./card.js";
import { chosenMetric } from "./condition.js";
import { addressOf, summaryOf } from "./grouping.js";

/** Number of cards shown at first, and added by each click on "Show more". */
const STEP = 60;
/** Drawing budget within a frame of 16 ms. */
const DRAWING_MILLISECONDS = 6;

export class DeviceCards {
  #area;
  #history;
  #backfill;
  #grid = element("div.fleet");
  #more = element("button.more", { type: "button", hidden: true, on: { click: () => this.#showMore() } });
  /** @type {Map<string, Card>} */
  #cards = new Map();
  /** @type {PlaceGroup[]} */
  #groups = [];
  /** @type {WeakMap<PlaceGroup, HTMLElement>} */
  #places = new WeakMap();
  #choice;
  #selected;
  #max = STEP;
  #sight;
  #now = 0;
  /** @type {Set<Card>} */
  #stale = new Set();
  #frame = 0;

  /** @param {HTMLElement} area @param {Site} site @param {PlantChoice} choice @param {Set<string>} selected */
  constructor(area, site, choice, selected) {
    this.#selected = selected;
    this.#choice = choice;
    this.#area = area;
    this.#history = site.history;
    this.#backfill = site.backfill;
    this.#sight = new IntersectionObserver((entries) => this.#see(entries), { rootMargin: "300px" });
    area.replaceChildren(this.#grid, this.#more);
    this.#now = site.feed.now;
  }

  /** @param {IntersectionObserverEntry[]} entries */
  #see(entries) {
    for (const entry of entries) {
      const card = this.#cards.get(entry.target.getAttribute("data-device") ?? "");
      if (!card) continue;
      card.isVisible = entry.isIntersecting;
      if (card.isVisible) this.#stale.add(card);
    }
    this.refresh(this.#now);
  }

  #showMore() {
    this.#max += STEP;
    this.groups = this.#groups;
  }

  /** @param {PlaceGroup[]} groups */
  set groups(groups) {
    this.#groups = groups;
    const all = groups.flatMap((group) => group.devices);
    const shown = new Set(all.slice(0, this.#max));
    for (const [id, card] of this.#cards) if (!shown.has(card.device)) this.#remove(id, card);
    const begun = groups.filter((group) => shown.has(group.devices[0]));
    arrange(this.#grid, begun.map((group) => this.#place(group, group.devices.filter((device) => shown.has(device)))));
    this.#more.hidden = all.length === shown.size;
    say(this.#more, t`Show ${Math.min(STEP, all.length - shown.size)} more of ${count(all.length)}`);
    this.refresh(this.#now);
  }

  /** @param {PlaceGroup} group @param {Device[]} devices */
  #place(group, devices) {
    let place = this.#places.get(group);
    if (!place) {
      const link = element("a", { href: addressOf(group), dir: "auto", text: group.title });
      place = element("div.place-group", {}, element("h3.place-head", { hidden: !group.title }, link, " ", element("span.place-summary")), element("div.place-cards"));
      this.#places.set(group, place);
    }
    place.style.setProperty("--cards", String(devices.length));
    say(find(place, ".place-summary"), summaryOf(group));
    arrange(find(place, ".place-cards"), devices.map((device) => (this.#cards.get(device.id) ?? this.#add(device)).element));
    return place;
  }

  /** @param {Device} device */
  #add(device) {
    const card = new Card(device, this.#history);
    this.#cards.set(device.id, card);
    this.#sight.observe(card.element);
    return card;
  }

  /** @param {string} id @param {Card} card */
  #remove(id, card) {
    this.#sight.unobserve(card.element);
    card.element.remove();
    this.#cards.delete(id);
  }

  get hasFocus() {
    return this.#grid.contains(document.activeElement);
  }

  /** @param {number} now */
  refresh(now) {
    this.#now = now;
    for (const card of this.#cards.values()) if (card.show(now, chosenMetric(this.#choice), this.#selected)) this.#stale.add(card);
    if (this.#stale.size > 0 && !this.#frame) this.#frame = requestAnimationFrame(() => this.#draw());
  }

  /** Draws stale charts until the frame's budget is spent, leaving time for user input. */
  #draw() {
    this.#frame = 0;
    const end = performance.now() + DRAWING_MILLISECONDS;
    for (const card of this.#stale) {
      this.#stale.delete(card);
      if (this.#cards.get(card.device.id) !== card) continue;
      card.draw();
      this.#backfill.want(card.device, () => this.#stale.add(card), card.types);
      if (performance.now() >= end) break;
    }
    if (this.#stale.size > 0) this.#frame = requestAnimationFrame(() => this.#draw());
  }

  dispose() {
    cancelAnimationFrame(this.#frame);
    this.#sight.disconnect();
    for (const [id, card] of this.#cards) this.#remove(id, card);
    this.#area.replaceChildren();
  }
}
