// The Names page: which devices have a name, a place and units, and the sheet that sets many at once.

import { PlaceEditor } from "../changes/places.js";
import { names } from "../live/names.js";
import { PeerGroups } from "../naming/peers.js";
import { Sheet } from "../naming/sheet.js";
import { namesTable, refill } from "../naming/table.js";
import { setQuery } from "../parts/address.js";
import { arrange } from "../parts/arrange.js";
import { element, say } from "../parts/dom.js";
import { count, counted } from "../parts/format.js";
import { PlaceSelect } from "../parts/place-select.js";
import { t } from "../words/language.js";

/** Rows shown at first, and added by each click. */
const SHOWN_STEP = 100;

export class NamesPage {
  title = t("Names");
  element;
  #site;
  #filter;
  #places;
  #placeEditor = new PlaceEditor(() => this.#filter.place);
  #peers;
  #shownMax = SHOWN_STEP;
  /** The sizes of the fleet and the rows that are on the page, to skip rendering while they stay the same. */
  #shown = { fleet: "", rows: "" };
  #stop;
  #part = {
    said: element("p.quiet", { role: "status" }),
    list: element("div.panel.names-list"),
    table: namesTable(t("Devices"), []),
    more: element("button.more", { type: "button", hidden: true, on: { click: () => this.#showMore() } }),
  };

  /** @param {Site} site @param {URLSearchParams} query */
  constructor(site, query) {
    this.#site = site;
    this.#filter = { q: query.get("q") ?? "", place: query.get("place") ?? "", unnamed: query.get("unnamed") === "true" };
    this.#places = new PlaceSelect(this.#filter.place, (place) => this.#set({ place }));
    this.#peers = new PeerGroups(site);
    const tools = element(
      "div.tools",
      {},
      element("input.search", { type: "search", value: this.#filter.q, dir: "auto", placeholder: t("Device, place, metric or label"), "aria-label": t("Search the devices"), autocomplete: "off", spellcheck: "false", on: { input: (event) => this.#set({ q: event.currentTarget.value.trim() }) } }),
      this.#places.element,
      element("label.check", {}, element("input", { type: "checkbox", checked: this.#filter.unnamed, on: { change: (event) => this.#set({ unnamed: event.currentTarget.checked }) } }), t(" Without a name")),
    );
    this.element = element("div.names-page", {}, element("header.page-head", {}, element("h1", { text: t("Names") }), this.#part.said), new Sheet(site).element, this.#placeEditor.element, this.#peers.element, tools, this.#part.list, this.#part.more);
    this.#stop = names.onChange(() => this.show());
  }

  /** @param {{q?: string, place?: string, unnamed?: boolean}} values */
  #set(values) {
    Object.assign(this.#filter, values);
    setQuery(values, { push: values.q === undefined });
    this.#shownMax = SHOWN_STEP;
    this.show();
  }

  #showMore() {
    this.#shownMax += SHOWN_STEP;
    this.show();
    this.#part.table.querySelectorAll("a")[this.#shownMax - SHOWN_STEP]?.focus();
  }

  show() {
    const { fleet, isKnown } = this.#site;
    const { q, place, unnamed } = this.#filter;
    this.#peers.show();
    const all = [...fleet.devices];
    const found = all.filter((device) => !(unnamed && isNamed(device)) && names.inPlace(device.id, place) && (!q || names.matches(device.id, q, device.metrics.keys())));
    const { compare } = new Intl.Collator(undefined, { numeric: true });
    const rows = found.sort((one, other) => compare(one.id, other.id)).slice(0, this.#shownMax).map(described);
    const summary = t`${counted(all.length, "device")}, ${count(all.filter(isNamed).length)} with a name, ${counted(names.places().length, "place")}`;
    say(this.#part.said, isKnown && names.isKnown ? summary : t("The node has not sent the names yet."));
    say(this.#part.more, t`Show more (${count(found.length - rows.length)} left)`);
    this.#part.more.hidden = found.length === rows.length;
    const empty = !isKnown ? t("Loading…") : all.length > 0 ? t("No device matches.") : t("No device has reported yet.");
    const text = JSON.stringify([rows, empty]);
    if (text === this.#shown.rows) return;
    refill(this.#part.table, rows);
    arrange(this.#part.list, [rows.length > 0 ? this.#part.table : element("p.quiet", { text: empty })]);
    this.#shown.rows = text;
  }

  changed() {
    const { fleet, isKnown } = this.#site;
    const sizes = `${isKnown} ${fleet.size} ${fleet.types.size}`;
    if (sizes !== this.#shown.fleet) this.show();
    this.#shown.fleet = sizes;
  }

  tick() {}
  dispose() {
    this.#stop();
    this.#places.dispose();
  }
}

/** @param {Device} device */
const isNamed = ({ id }) => names.device(id) !== id;

/** @param {Device} device @returns {NamedDevice} */
function described(device) {
  const { id } = device;
  const metrics = [...device.metrics.keys()].map((type) => ({ type, name: names.metric(id, type), unit: names.unit(id, type) }));
  return { device_id: id, name: isNamed(device) ? names.device(id) : "", place: names.place(id), kind: names.kind(id), labels: names.labels(id), metrics };
}
