// The page of a place: its state and equipment, its limits, calendar and duty, and what falls due, with a link to its log.

import { DueList } from "../due/list.js";
import { OverviewPage } from "../pages/overview.js";
import { placeAddress } from "../parts/address.js";
import { element } from "../parts/dom.js";
import { LimitsView } from "../limits/view.js";
import { t } from "../words/language.js";
import { CalendarView } from "./calendar.js";
import { DutyView } from "./duty.js";
import { places } from "./requests.js";

const TABS = { "": t("State"), limits: t("Limits"), calendar: t("Calendar"), duty: t("Duty"), due: t("Due") };
/** @type {Record<string, typeof LimitsView | typeof CalendarView | typeof DutyView | typeof DueList>} */
const VIEWS = { limits: LimitsView, calendar: CalendarView, duty: DutyView, due: DueList };

export class PlacePage {
  title;
  element;
  #view;
  #query;
  #above = element("p.places-above");
  #unknown = element("p.notice.no-place", { role: "status", hidden: true, text: t("There is no such place, or you may not see it.") });

  /** @param {Site} site @param {URLSearchParams} query @param {string} path */
  constructor(site, query, path) {
    const levels = path.split("/").map((level) => level.trim()).filter(Boolean);
    const place = levels.join("/");
    const tab = Object.keys(TABS).find((name) => name === query.get("tab")) ?? "";
    this.title = place;
    this.#query = query;
    this.#view = tab ? new VIEWS[tab](site, place) : new OverviewPage(site, new URLSearchParams({ ...Object.fromEntries(query), place }));
    const links = Object.entries(TABS).map(([name, text]) => element("a", { href: placeAddress(place, { tab: name }), text, "aria-current": name === tab && "page" }));
    links.push(element("a", { href: `#/log?${new URLSearchParams({ place })}`, text: t("Monthly log") }));
    this.#above.append(...levels.slice(0, -1).map((text, index) => element("a", { href: placeAddress(levels.slice(0, index + 1).join("/")), dir: "auto", text })));
    const head = element("header.page-head", {}, this.#above, element("h1", { dir: "auto", text: levels.at(-1) }), element("nav.tabs", { "aria-label": t("Place") }, ...links));
    this.element = element("div.place-page", {}, head, this.#unknown, this.#view.element);
  }

  show() {
    this.#view.show();
    this.#follow();
  }

  /** Leads a link from before a renaming or a move to the place's present address. */
  async #follow() {
    const all = await places().catch(() => null);
    /** @param {string} path */
    const isAsked = (path) => path.toLowerCase() === this.title.toLowerCase();
    if (!all || !this.element.isConnected || all.some(({ path }) => isAsked(path))) return;
    const moved = all.find((place) => place.former_paths?.some(isAsked));
    if (moved) location.replace(placeAddress(moved.path, Object.fromEntries(this.#query)));
    // A person of some places is not told of those around them, but may open them to see their own part.
    else this.#unknown.hidden = all.some(({ path }) => isAsked(path.slice(0, this.title.length)) && path[this.title.length] === "/");
  }

  changed() {
    this.#view.changed();
  }

  tick() {
    this.#view.tick();
  }

  dispose() {
    this.#view.dispose();
  }
}
