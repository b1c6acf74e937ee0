// The first page, and the state of a place: a sentence, then what needs a person, then the sites and the devices.

import { KINDS } from "../alarms/alarm-tools.js";
import { Attention } from "../alarms/attention.js";
import { devicesOf } from "../alarms/facts.js";
import { sentence, systemTrouble } from "../alarms/sentence.js";
import { DeviceSection } from "../fleet/device-section.js";
import { Sites } from "../fleet/sites.js";
import { alarms } from "../live/alarms.js";
import { BrokerWatch } from "../live/broker.js";
import { names } from "../live/names.js";
import { placeAddress, setQuery } from "../parts/address.js";
import { element, firstChild, mark, say } from "../parts/dom.js";
import { isHeld } from "../parts/hand.js";
import { PlaceSelect } from "../parts/place-select.js";
import { Guides } from "../setup/guides.js";
import { t } from "../words/language.js";

export class OverviewPage {
  title = "";
  element;
  #site;
  /** @type {PlantChoice} Shared with the page's sections, which only read it. */
  #choice;
  #attention;
  #devices;
  #sites;
  #guides;
  #lead = element("b");
  #rest = element("span");
  #sentence;
  #trouble = element("p.notice.system-trouble", { hidden: true }, element("span"), " ", element("a", { href: "#/cluster", text: t("Details") }));
  #search = element("input.search", {
    id: "search", type: "search", dir: "auto", placeholder: t("Search"), "aria-label": t("Find alarms and devices by name, place or label"),
    autocomplete: "off", spellcheck: "false", enterkeyhint: "search", on: { input: (event) => this.#choose({ q: event.currentTarget.value.trim() }, false) },
  });
  #broker = new BrokerWatch(() => this.#showSentence());
  #place;
  #stops;
  #isLinkToDevices;

  /** @param {Site} site @param {URLSearchParams} query */
  constructor(site, query) {
    this.#site = site;
    /** @param {string} name @param {string[]} [known] */
    const read = (name, known) => (known ? known.find((value) => value === query.get(name)) : query.get(name)) ?? "";
    this.#choice = {
      q: read("q"),
      place: read("place"),
      type: read("type"),
      state: read("state", ["online", "anomaly", "learning", "silent"]),
      layout: read("layout", ["cards", "list"]),
      sort: /^(name$|(high|low):.)/.test(read("sort")) ? read("sort") : "",
      alarms: read("alarms", KINDS),
    };
    this.#sentence = element(this.#choice.place ? "p.sentence" : "h1.sentence", {}, this.#lead, " ", this.#rest);
    this.#sites = new Sites(site, this.#choice);
    this.#attention = new Attention(site, this.#choice, (change) => this.#choose(change));
    this.#devices = new DeviceSection(site, this.#choice, (change) => this.#choose(change));
    this.#guides = new Guides(site);
    this.#place = new PlaceSelect(this.#choice.place, (place) => this.#choose({ place }));
    this.#place.element.id = "place";
    const head = element("header.plant-head", {}, this.#sentence, element("div.tools", {}, this.#search, this.#place.element));
    this.element = element("div.overview", {}, head, this.#trouble, this.#guides.demo, this.#attention.element, this.#guides.steps, this.#sites.element, this.#devices.element);
    this.#stops = [this.#place.dispose, alarms.onChange(() => this.#showAlarms()), names.onChange(() => this.show(false))];
    this.#isLinkToDevices = query.get("show") === "devices";
    setQuery({ show: "" });
  }

  /** @param {Partial<PlantChoice>} change @param {boolean} push whether Back undoes it */
  #choose(change, push = true) {
    if (change.place !== undefined && change.place !== this.#choice.place) {
      const { place, ...rest } = { ...this.#choice, ...change };
      location.hash = placeAddress(place, rest);
      return;
    }
    Object.assign(this.#choice, change);
    setQuery(change, { push });
    this.show();
  }

  show(isAsked = true) {
    const { q, place } = this.#choice;
    if (this.#search.value.trim() !== q) this.#search.value = q;
    this.#place.element.value = place;
    this.#sites.show(isAsked);
    this.#devices.show(isAsked);
    this.#guides.show();
    this.#showAlarms(isAsked);
  }

  #showAlarms(isAsked = false) {
    this.#attention.sort(isAsked);
    this.#showSentence();
  }

  /** An alarm without devices, such as one of Starling itself, concerns every place. */
  get #ownAlarms() {
    const { place } = this.#choice;
    if (!place) return alarms;
    /** @param {string[]} ids */
    const isHere = (ids) => ids.length === 0 || ids.some((id) => names.inPlace(id, place));
    return { list: names.isKnown ? alarms.list.filter((alarm) => isHere(devicesOf(alarm))) : [], isKnown: alarms.isKnown && names.isKnown, trouble: alarms.trouble };
  }

  #showSentence() {
    const isStill = isHeld(this.#attention.element);
    // One line more or less would move the rows below.
    this.#sentence.style.height = isStill ? `${this.#sentence.getBoundingClientRect().height}px` : "";
    const { tone, lead, rest } = sentence(this.#ownAlarms, this.#devices.counts, this.#site.feed.now);
    mark(this.#sentence, "tone", tone);
    say(this.#lead, lead);
    say(this.#rest, rest);
    if (isStill) return;
    const trouble = [systemTrouble(this.#site.clusterWatch.view), this.#broker.trouble].filter(Boolean).join(" ");
    this.#trouble.hidden = trouble === "";
    say(firstChild(this.#trouble), trouble);
  }

  changed() {
    this.#sites.show();
    this.#devices.show();
    this.#guides.show();
    if (!this.#isLinkToDevices || !this.#site.isKnown) return;
    this.#isLinkToDevices = false;
    this.#devices.element.scrollIntoView();
  }

  tick() {
    this.changed();
    this.#attention.tick();
    this.#broker.tick();
    this.#showSentence();
  }

  dispose() {
    this.#attention.dispose();
    this.#devices.dispose();
    for (const stop of this.#stops) stop();
  }
}
