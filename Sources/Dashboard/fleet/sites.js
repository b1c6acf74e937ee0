// The sites of a large plant, or the parts of a place, as tiles that lead to their pages. The worst come first.

import { alarms } from "../live/alarms.js";
import { names } from "../live/names.js";
import { placeAddress } from "../parts/address.js";
import { renew } from "../parts/arrange.js";
import { element, say } from "../parts/dom.js";
import { count } from "../parts/format.js";
import { isAimedAt } from "../parts/hand.js";
import { tilesOf } from "../wall/tiles.js";
import { t } from "../words/language.js";

/** Up to this many devices are seen at a glance, under the headings of their places. */
const SMALL_FLEET_MAX = 40;
/** With fewer devices in a place on average, the tiles would only repeat the list. */
const DEVICES_A_TILE_MIN = 3;
const SHOWN_MAX = 12;
const EVERY_MILLISECONDS = 2000;

export class Sites {
  #list = element("ul.site-list");
  #more = element("button.link", { type: "button", on: { click: () => this.#showAll() } });
  element = element("section.sites", { "aria-label": t("Places"), hidden: true }, this.#list, this.#more);
  #site;
  #choice;
  #shownAt = -Infinity;
  #max = SHOWN_MAX;

  /** @param {Site} site @param {PlantChoice} choice */
  constructor(site, choice) {
    this.#site = site;
    this.#choice = choice;
  }

  /** @param {boolean} isAsked whether the change shows at once, even under the pointer */
  show(isAsked = false) {
    if (!this.#site.isKnown || !names.isKnown) return;
    if (!isAsked && (performance.now() - this.#shownAt < EVERY_MILLISECONDS || isAimedAt(this.#list))) return;
    this.#shownAt = performance.now();
    // What a search finds must come right below it.
    const tiles = this.#choice.q ? [] : this.#tiles();
    this.element.hidden = tiles.length === 0;
    const isKnown = alarms.isKnown && !alarms.trouble;
    renew(this.#list, tiles.slice(0, this.#max).map((tile) => siteItem(isKnown || tile.tone !== "good" ? tile : { ...tile, tone: "none", state: t("Unknown") })));
    this.#more.hidden = tiles.length <= this.#max;
    const unwell = tiles.slice(this.#max).filter(({ tone }) => tone !== "good").length;
    say(this.#more, t`Show all ${count(tiles.length)} places` + (unwell > 0 ? t`, ${count(unwell)} more not well` : ""));
  }

  #tiles() {
    const { fleet } = this.#site;
    let { place } = this.#choice;
    if (names.places().length < 2 || (!place && fleet.size <= SMALL_FLEET_MAX)) return [];
    const devices = [...fleet.devices].filter(({ id }) => names.place(id) && names.inPlace(id, place));
    for (;;) {
      const tiles = tilesOf(devices, alarms.list, place).filter((tile) => tile.place.length > place.length);
      if (tiles.length !== 1) return tiles.length * DEVICES_A_TILE_MIN <= devices.length ? tiles : [];
      // All sites may lie in one place, such as the company.
      place = tiles[0].place;
    }
  }

  #showAll() {
    this.#max = Infinity;
    this.show(true);
    this.#list.querySelectorAll("a")[SHOWN_MAX]?.focus();
  }
}

/** @param {Tile} tile */
function siteItem({ place, name, tone, state, detail }) {
  const link = element("a", { href: placeAddress(place) }, element("bdi.site-name", { text: name }), " ", element("b", { text: state }), " ", element("bdi.quiet", { text: detail }));
  return element("li.site", { data: { tone } }, link);
}
