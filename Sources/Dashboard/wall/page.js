// The wall: a screen that is read from across the room, and that never looks calm on old data.

import { reachTrouble } from "../alarms/banner.js";
import { button } from "../device/editor.js";
import { alarms } from "../live/alarms.js";
import { names } from "../live/names.js";
import { reach } from "../live/reach.js";
import { setQuery } from "../parts/address.js";
import { placeAddress } from "../parts/address.js";
import { byId, element, mark, say } from "../parts/dom.js";
import { counted, minuteOf } from "../parts/format.js";
import { t } from "../words/language.js";
import { Sound } from "./sound.js";
import { tilesOf } from "./tiles.js";

/** More tiles would be too small to read, so the best places share the last one. */
const TILES_MAX = 12;

export class WallPage {
  title = t("Wall");
  element;
  #site;
  #place;
  #sound = new Sound();
  #switch = button("sound", "", () => this.#turnSound());
  #clock = element("time.wall-clock");
  #reach = element("p.wall-reach");
  #old = element("p.wall-old", { role: "alert", hidden: true });
  #tiles = element("ol.tiles");
  #shown = "";
  #stop = alarms.onChange(() => this.show());

  /** @param {Site} site @param {URLSearchParams} query */
  constructor(site, query) {
    this.#site = site;
    this.#place = query.get("place") ?? "";
    this.#sound.turn(query.has("sound"));
    const head = element("header.wall-head", {}, element("h1", { dir: "auto", text: this.#place || t("Plant") }), this.#reach, this.#switch, element("a.button.small", { href: "#/", text: t("Close") }), this.#clock);
    this.element = element("div.wall", {}, head, this.#old, this.#tiles);
    mark(document.documentElement, "wall", true);
  }

  #turnSound() {
    this.#sound.turn(!this.#sound.isOn || this.#sound.isBlocked);
    this.#sound.play();
    setQuery({ sound: this.#sound.isOn });
    this.show();
  }

  /** Why the tiles may be wrong, or "". */
  get #trouble() {
    const freshness = byId("freshness");
    if (freshness.dataset.state === "stale" || freshness.dataset.state === "partial") return freshness.textContent?.trim() ?? "";
    return alarms.trouble;
  }

  show() {
    const [trouble, isKnown] = [this.#trouble, alarms.isKnown && names.isKnown && this.#site.isKnown];
    const all = isKnown ? tilesOf(this.#site.fleet.devices, alarms.list, this.#place) : [];
    this.#old.hidden = !trouble && all.length > 0;
    say(this.#old, trouble ? t`Not live: ${trouble}` : isKnown ? t("No device has reported yet.") : t("Reading the alarms …"));
    mark(this.element, "old", trouble !== "");
    say(this.#clock, minuteOf(this.#site.feed.now));
    say(this.#reach, reachTrouble(reach).text);
    say(this.#switch, this.#sound.isBlocked ? t("Click to allow the sound") : this.#sound.isOn ? t("Sound is on") : t("Sound is off"));
    this.#sound.tick(trouble !== "" || all.some(({ isUnseen }) => isUnseen));
    const rest = all.slice(TILES_MAX - 1);
    const last = { ...rest[0], place: this.#place, name: counted(rest.length, "more place"), state: rest[0]?.tone === "good" ? t("All well") : t("Not all well"), detail: "" };
    const tiles = (rest.length > 1 ? [...all.slice(0, TILES_MAX - 1), last] : all).map((tile) => (trouble && tile.tone === "good" ? { ...tile, tone: "none", state: t("Unknown") } : tile));
    if (JSON.stringify(tiles) === this.#shown) return;
    this.#shown = JSON.stringify(tiles);
    this.#tiles.style.setProperty("--columns", String(Math.ceil(Math.sqrt(tiles.length))));
    this.#tiles.replaceChildren(...tiles.map(tileItem));
  }

  changed() {}

  tick() {
    this.show();
  }

  dispose() {
    this.#stop();
    mark(document.documentElement, "wall", false);
    this.#sound.turn(false);
  }
}

/** @param {Tile} tile */
function tileItem({ place, name, tone, isUnseen, state, detail }) {
  const link = element("a", { href: placeAddress(place) }, element("h2", { dir: "auto", text: name }), element("b", { text: state }), element("bdi", { text: detail }));
  return element("li.tile", { data: { tone, unseen: isUnseen } }, link);
}
