// The page that chooses a place and a month for the inspector's log. The node writes the log itself.

import { field, select } from "../device/editor.js";
import { query as queryText } from "../live/api.js";
import { setQuery } from "../parts/address.js";
import { element } from "../parts/dom.js";
import { fieldTime, monthOf } from "../parts/format.js";
import { manualLink } from "../parts/manual.js";
import { PlaceSelect } from "../parts/place-select.js";
import { language, t } from "../words/language.js";
import { tabs } from "./tabs.js";

const MONTHS = 14;

export class LogPage {
  title = t("Monthly log");
  element;
  #place;
  #month;
  #open = element("a.button.primary", { text: t("Open, to read or print"), target: "log", data: { act: "open-log" } });
  #sheet = element("a.button", { text: t("Export CSV"), download: "", data: { act: "export-log" } });

  /** @param {Site} site @param {URLSearchParams} query */
  constructor(site, query) {
    const today = new Date(site.feed.now);
    const months = Array.from({ length: MONTHS }, (_, back) => new Date(today.getFullYear(), today.getMonth() - back, 15).getTime());
    const choices = months.map((time) => [fieldTime(time).slice(0, 7), monthOf(time)]);
    this.#month = select("month", query.get("month") ?? choices[1][0], choices);
    this.#month.addEventListener("change", () => this.show());
    this.#place = new PlaceSelect(query.get("place") ?? "", () => this.show());
    const text = t("For each series and day: minimum, mean and maximum, the time beyond each limit, and gaps. Also each alarm with who saw it, the notes, and every correction.");
    const tools = element("div.tools.ends", {}, field(t("Month"), this.#month), this.#place.element, this.#open, this.#sheet);
    const mail = manualLink("use/records.md#the-monthly-log", t("Have it mailed each month"));
    this.element = element("div.explore", {}, tabs("log"), element("section.panel.spaced", {}, element("p", { text }), tools, element("p.quiet", {}, mail)));
  }

  show() {
    const chosen = { month: this.#month.value, place: this.#place.element.value };
    setQuery(chosen);
    const reader = { language, locale: new Intl.NumberFormat().resolvedOptions().locale, time_zone: new Intl.DateTimeFormat().resolvedOptions().timeZone };
    this.#open.href = `/report${queryText({ ...chosen, ...reader, format: "html" })}`;
    this.#sheet.href = `/report${queryText({ ...chosen, ...reader, format: "csv" })}`;
  }

  changed() {}
  tick() {}

  dispose() {
    this.#place.dispose();
  }
}
