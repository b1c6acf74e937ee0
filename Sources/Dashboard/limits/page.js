// The page of all limits and of the gaps in the protection, for the whole plant or one place.

import { setQuery } from "../parts/address.js";
import { element } from "../parts/dom.js";
import { PlaceSelect } from "../parts/place-select.js";
import { t } from "../words/language.js";
import { LimitsView } from "./view.js";

export class LimitsPage {
  title = t("Limits");
  element;
  /** @type {PlaceSelect} */
  #place;
  #view;

  /** @param {Site} site @param {URLSearchParams} query */
  constructor(site, query) {
    this.#place = new PlaceSelect(query.get("place") ?? "", () => this.show());
    this.#view = new LimitsView(site, "");
    this.element = element("div.explore", {}, element("header.page-head", {}, element("h1", { text: this.title }), this.#place.element), this.#view.element);
  }

  show() {
    const place = this.#place.element.value;
    setQuery({ place });
    this.#view.place = place;
    this.#view.show();
  }

  changed() {}

  tick() {
    this.#view.tick();
  }

  dispose() {
    this.#place.dispose();
  }
}
