// The gaps in the protection of a place. People of some places have no System page, and find them here.

import { setQuery } from "../parts/address.js";
import { element } from "../parts/dom.js";
import { PlaceSelect } from "../parts/place-select.js";
import { ProtectionPanel } from "../system/protection.js";
import { t } from "../words/language.js";
import { tabs } from "./tabs.js";

const ASK_EVERY_MILLISECONDS = 30000;

export class ProtectionPage {
  title = t("Protection");
  element;
  /** @type {PlaceSelect} */
  #place;
  #panel;
  #askAt = Infinity;

  /** @param {Site} _site @param {URLSearchParams} query */
  constructor(_site, query) {
    this.#place = new PlaceSelect(query.get("place") ?? "", () => this.show());
    this.#panel = new ProtectionPanel(element("div.tools", {}, this.#place.element), true);
    this.#panel.element.classList.add("spaced");
    this.element = element("div.explore", {}, tabs("protection"), this.#panel.element);
  }

  show() {
    const place = this.#place.element.value;
    setQuery({ place });
    this.#askAt = performance.now() + ASK_EVERY_MILLISECONDS;
    return this.#panel.ask(place);
  }

  changed() {}

  tick() {
    if (performance.now() >= this.#askAt) this.show();
  }

  dispose() {
    this.#place.dispose();
  }
}
