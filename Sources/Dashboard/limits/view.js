// What guards a place: its limits, beside the gaps in its protection.

import { names } from "../live/names.js";
import { element } from "../parts/dom.js";
import { ProtectionPanel } from "../system/protection.js";
import { t } from "../words/language.js";
import { LimitsPanel } from "./list.js";

const ASK_EVERY_MILLISECONDS = 30000;

export class LimitsView {
  element;
  /** Empty for the whole plant. */
  place;
  #site;
  #limits;
  #protection = new ProtectionPanel(element("h2", { text: t("Protection") }), true);
  #askAt = Infinity;
  /** What the page knew of the devices when it asked last. The list of limits depends on it. */
  #known = "";

  /** @param {Site} site @param {string} place */
  constructor(site, place) {
    this.#site = site;
    this.place = place;
    this.#limits = new LimitsPanel(site, () => this.#protection.ask(this.place));
    this.element = element("div.side-by-side", {}, this.#limits.element, this.#protection.element);
  }

  show(isAsked = true) {
    [this.#askAt, this.#known] = [performance.now() + ASK_EVERY_MILLISECONDS, this.#knowledge];
    this.#limits.ask(this.place, isAsked);
    this.#protection.ask(this.place);
  }

  get #knowledge() {
    return `${this.#site.isKnown} ${names.revision}`;
  }

  changed() {}

  tick() {
    if (this.#known !== this.#knowledge) this.show();
    else if (performance.now() >= this.#askAt) this.show(false);
  }

  dispose() {}
}
