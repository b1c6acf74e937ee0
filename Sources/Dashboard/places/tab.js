// What the calendar and the duty share: they ask for a place and those around it, and show them in panels.

import { may } from "../live/session.js";
import { placeAddress } from "../parts/address.js";
import { element, say } from "../parts/dom.js";
import { isolated } from "../parts/format.js";
import { t } from "../words/language.js";
import { ownAndAround } from "./requests.js";

const ASK_EVERY_MILLISECONDS = 30000;

/** @param {string} title @param {Child[]} acts only for those who may operate @param {Child[]} content */
export const panel = (title, acts, ...content) => element("section.panel", { "aria-label": title }, element("header.tools", {}, element("h2", { text: title }), ...(may("operate") ? acts : [])), ...content);

/** @param {PlantPlace} place one around this, from whose calendar an entry comes */
export const source = ({ path }) => element("a.quiet", { href: placeAddress(path, { tab: "calendar" }), text: t`as in ${isolated(path)}` });

export class PlaceTab {
  /** @type {PlantPlace[]} This place and those around it. Empty while it is unknown. */
  places = [];
  panels = element("div.place-panels", { hidden: true });
  #said = element("p.quiet", { role: "status", text: t("asking…") });
  element = element("div.calendar", {}, this.#said, this.panels);
  #path;
  #round = 0;
  #askAt = Infinity;

  /** @param {string} path */
  constructor(path) {
    this.#path = path;
  }

  async show() {
    const round = ++this.#round;
    this.#askAt = performance.now() + ASK_EVERY_MILLISECONDS;
    try {
      const places = await ownAndAround(this.#path);
      if (round !== this.#round) return;
      this.places = places;
      say(this.#said, "");
      this.panels.hidden = places.length === 0;
      if (places.length > 0) this.draw();
    } catch (error) {
      say(this.#said, t`Not known: ${error.message}.`);
    }
  }

  /** Fills the panels, once the place is known. */
  draw() {}

  /** The place as the node has it now. A request replaces a whole list, to which somebody may have added. */
  async fresh() {
    const [own] = await ownAndAround(this.#path);
    if (!own) throw new Error(t("the place was renamed or is gone"));
    return own;
  }

  changed() {}

  tick() {
    if (performance.now() >= this.#askAt) this.show();
  }

  dispose() {}
}
