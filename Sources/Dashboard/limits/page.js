// The page of all limits and of the gaps in the protection, and that of what falls due. Each is for the whole plant or one place.

import { DueList } from "../due/list.js";
import { setQuery } from "../parts/address.js";
import { element, firstChild } from "../parts/dom.js";
import { PlaceSelect } from "../parts/place-select.js";
import { tabs } from "../records/tabs.js";
import { LimitsView } from "./view.js";

class PlantPage {
  title;
  element;
  /** @type {PlaceSelect} */
  #place;
  #view;

  /** @param {"limits" | "due"} name @param {LimitsView | DueList} view @param {URLSearchParams} query */
  constructor(name, view, query) {
    const head = tabs(name);
    this.title = firstChild(head).textContent ?? "";
    this.#place = new PlaceSelect(query.get("place") ?? "", () => this.show());
    this.#view = view;
    head.append(this.#place.element);
    this.element = element("div.explore", {}, head, view.element);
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
    this.#view.dispose();
  }
}

export class LimitsPage extends PlantPage {
  /** @param {Site} site @param {URLSearchParams} query */
  constructor(site, query) {
    super("limits", new LimitsView(site, ""), query);
  }
}

export class DuePage extends PlantPage {
  /** @param {Site} site @param {URLSearchParams} query */
  constructor(site, query) {
    super("due", new DueList(site, ""), query);
  }
}
