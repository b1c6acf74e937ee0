// A drop-down list of the places. It is hidden while there are none.

import { names } from "../live/names.js";
import { t } from "../words/language.js";
import { element } from "./dom.js";

export class PlaceSelect {
  element;
  dispose;

  /** @param {string} place @param {(place: string) => void} chosen */
  constructor(place, chosen) {
    this.element = element("select.select", { "aria-label": t("Place"), on: { change: (event) => chosen(event.currentTarget.value) } });
    this.dispose = names.onChange(() => this.#show(this.element.value));
    this.#show(place);
  }

  /** @param {string} place stays in the list even if no device is there, since it still filters */
  #show(place) {
    const places = [...new Set(["", ...names.places(), place])];
    this.element.replaceChildren(...places.map((value) => element("option", { value, text: value || t("All places") })));
    this.element.value = place;
    this.element.hidden = places.length === 1;
  }
}
