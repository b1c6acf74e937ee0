// The devices of the plant or of a place: counts that double as filters, then cards or a list.

import { names } from "../live/names.js";
import { may } from "../live/session.js";
import { childrenOf, element, firstChild, lastChild, mark, say } from "../parts/dom.js";
import { count } from "../parts/format.js";
import { isAimedAt } from "../parts/hand.js";
import { tell } from "../parts/notice.js";
import { offer } from "../parts/options.js";
import { t } from "../words/language.js";
import { DeviceCards } from "./device-cards.js";
import { DeviceList } from "./device-list.js";
import { Grouping } from "./grouping.js";
import { Sorting } from "./sorting.js";

/** @type {[keyof FleetCounts, string][]} */
const COUNTS = [["all", "in all"], ["online", "online"], ["anomaly", "unusual"], ["learning", "learning"], ["silent", "silent"]];
/** Up to this many devices are shown as cards by default. */
const CARDS_MAX = 40;
/** A list turns back into cards only at this size, so that one device cannot toggle the layout. */
const CARDS_AGAIN = 30;
const ORDER_EVERY_MILLISECONDS = 1000;
/** Reordering pauses under the pointer and during keyboard focus, but no longer than this. */
const HELD_MILLISECONDS_MAX = 15000;

export class DeviceSection {
  element;
  /** @type {FleetCounts | null} Of the whole plant or place, whatever the filters; null until it has loaded. */
  counts = null;
  #site;
  #choice;
  #part;
  /** @type {Grouping | Sorting} */
  #grouping;
  /** @type {DeviceCards | DeviceList | null} */
  #view = null;
  #viewKind = "";
  #orderedAt = -Infinity;
  #countedAt = -Infinity;
  #namesRevision = names.revision;
  /** @type {Set<string>} */
  #selected = new Set();
  /** @type {import("./selection.js").Selection | null} Loaded at its first use. */
  #selection = null;

  /** @param {Site} site @param {PlantChoice} choice @param {(change: Partial<PlantChoice>) => void} choose */
  constructor(site, choice, choose) {
    this.#site = site;
    this.#choice = choice;
    const sorting = choice.place ? new Sorting(choice, choose) : null;
    this.#grouping = sorting ?? new Grouping();
    const counts = COUNTS.map(([state, word]) =>
      element(
        "button.segment.count",
        { type: "button", data: { filter: state }, on: { click: () => choose({ state: state === "all" || choice.state === state ? "" : state }) } },
        element("b", { text: "–" }), " ", element("span", { text: t(word) }),
      ),
    );
    const layouts = ["cards", "list"].map((layout) => element("button.segment", { type: "button", data: { layout }, text: t(layout), on: { click: () => choose({ layout }) } }));
    const part = {
      counts: element("div.segments.counts", { role: "group", "aria-label": t("Show devices in this state") }, ...counts),
      type: element("select.select", { "aria-label": t("Show devices with this metric"), on: { change: (event) => choose({ type: event.currentTarget.value }) } }, element("option", { value: "", text: t("All metrics") })),
      layout: element("div.segments", { role: "group", "aria-label": t("Show devices as") }, ...layouts),
      select: element("button.button", { type: "button", hidden: true, text: t("Select"), title: t("Kind and place of many devices"), "aria-pressed": "false", data: { act: "select" }, on: { click: () => this.#toggleSelecting() } }),
      fleet: element("div.fleet-area", { id: "fleet", tabindex: "-1", on: { click: (event) => this.#pick(event) } }),
      empty: element("div.empty", { hidden: true }, element("p.empty-title"), element("p.empty-detail")),
    };
    this.#part = part;
    const head = element("header.tools", {}, element("h2", { text: t("Devices") }), part.counts, sorting?.element, part.type, part.layout, part.select);
    this.element = element("section.devices", { "aria-label": t("Devices") }, head, part.fleet, part.empty);
  }

  /**
   * Called a few times a second while the fleet changes.
   * @param {boolean} isAsked whether the user changed the filter or the layout
   */
  show(isAsked = false) {
    if (!this.#site.isKnown) return;
    const now = performance.now();
    const isDue = isAsked || this.#namesRevision !== names.revision;
    this.#namesRevision = names.revision;
    if (isDue || now - this.#countedAt >= ORDER_EVERY_MILLISECONDS) {
      const { q: words, place, type, state } = this.#choice;
      const { fleet } = this.#site;
      const found = fleet.select({ state: "all", type, words, place }, now);
      this.#count(found, now);
      const isHeld = isAimedAt(this.#part.fleet) || this.#view?.hasFocus === true;
      if (isDue || !isHeld || now - this.#orderedAt >= HELD_MILLISECONDS_MAX) this.#order(state ? fleet.select({ state, type, words, place }, now) : found, now);
    }
    this.#view?.refresh(this.#site.feed.now);
  }

  async #toggleSelecting() {
    try {
      const { Selection } = await import("./selection.js");
      this.#selection ??= new Selection(this.#site, this.#selected, () => this.#showSelected());
    } catch (error) {
      return tell(t`Not shown: ${error.message}`, "bad");
    }
    if (!this.#selection.element.isConnected) this.#part.fleet.before(this.#selection.element);
    this.show(true);
    if (this.#selection.isOpen) this.#selection.close();
    else this.#selection.open();
  }

  #showSelected() {
    const isOpen = this.#selection?.isOpen === true;
    mark(this.element, "selecting", isOpen);
    this.#part.select.setAttribute("aria-pressed", String(isOpen));
    this.#view?.refresh(this.#site.feed.now);
  }

  /**
   * While devices are being selected, a click on one ticks it and does not open it.
   * @param {Event} event
   */
  #pick(event) {
    const id = event.target instanceof Element && event.target.closest("[data-device]")?.getAttribute("data-device");
    if (!id || !this.#selection?.isOpen) return;
    if (!(event.target instanceof HTMLInputElement)) event.preventDefault();
    this.#selection.toggle(id);
  }

  /** @param {Device[]} chosen @param {number} now */
  #order(chosen, now) {
    this.#orderedAt = now;
    const { size } = this.#site.fleet;
    this.#viewFor(size).groups = this.#grouping.group(chosen, now);
    if (this.#selection) this.#selection.shown = chosen;
    const { empty, select } = this.#part;
    select.hidden = size < 2 || !may("operate");
    empty.hidden = chosen.length > 0;
    say(firstChild(empty), size > 0 ? t("No device matches") : t("No device has reported yet"));
    say(lastChild(empty), size > 0 ? t("Change the search or the filters.") : t`Point devices at ${location.origin}/data: each one shows up here with its first reading.`);
  }

  /** @param {Device[]} found @param {number} now */
  #count(found, now) {
    this.#countedAt = now;
    const { fleet } = this.#site;
    const { place } = this.#choice;
    this.counts = fleet.counts(place ? fleet.select({ state: "all", type: "", words: "", place }, now) : undefined);
    const counts = found.length === this.counts.all ? this.counts : fleet.counts(found);
    COUNTS.forEach(([state], index) => {
      const button = childrenOf(this.#part.counts)[index];
      say(firstChild(button), count(counts[state]));
      button.setAttribute("aria-pressed", String(state === (this.#choice.state || "all")));
    });
    offer(this.#part.type, [...fleet.types.keys()].sort(), this.#choice.type);
  }

  /** @param {number} size */
  #viewFor(size) {
    const kind = this.#choice.layout || (!this.#choice.place && size <= (this.#viewKind === "list" ? CARDS_AGAIN : CARDS_MAX) ? "cards" : "list");
    if (this.#view && kind === this.#viewKind) return this.#view;
    this.#view?.dispose();
    this.#viewKind = kind;
    for (const segment of childrenOf(this.#part.layout)) segment.setAttribute("aria-pressed", String(segment.dataset.layout === kind));
    return (this.#view = new (kind === "cards" ? DeviceCards : DeviceList)(this.#part.fleet, this.#site, this.#choice, this.#selected));
  }

  dispose() {
    this.#view?.dispose();
  }
}
