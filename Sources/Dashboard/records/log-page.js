// The page that chooses a place and a month for the inspector's log. The node writes the log itself.

import { author, personField } from "../alarms/person.js";
import { button, field, select } from "../device/editor.js";
import { json, query as queryText } from "../live/api.js";
import { may, signedInPerson } from "../live/session.js";
import { setQuery } from "../parts/address.js";
import { element } from "../parts/dom.js";
import { fieldTime, monthOf } from "../parts/format.js";
import { manualLink } from "../parts/manual.js";
import { confirmed, tell } from "../parts/notice.js";
import { PlaceSelect } from "../parts/place-select.js";
import { language, t } from "../words/language.js";
import { tabs } from "./tabs.js";

const MONTHS = 14;
const SIGNING_MILLISECONDS = 60000;

const timeZone = () => new Intl.DateTimeFormat().resolvedOptions().timeZone;

export class LogPage {
  title = t("Monthly log");
  element;
  #place;
  #month;
  #open = element("a.button.primary", { text: t("Open, to read or print"), target: "log", data: { act: "open-log" } });
  #sheet = element("a.button", { text: t("Export CSV"), download: "", data: { act: "export-log" } });
  #signing = element("div.tools.ends", {}, signedInPerson() ? null : personField(), button("sign-log", t("Sign this month"), () => this.#sign()));

  /** @param {Site} site @param {URLSearchParams} query */
  constructor(site, query) {
    const today = new Date(site.feed.now);
    const months = Array.from({ length: MONTHS }, (_, back) => new Date(today.getFullYear(), today.getMonth() - back, 15).getTime());
    const choices = months.map((time) => [fieldTime(time).slice(0, 7), monthOf(time)]);
    this.#month = select("month", query.get("month") ?? choices[1][0], choices);
    this.#month.addEventListener("change", () => this.show());
    this.#place = new PlaceSelect(query.get("place") ?? "", () => this.show());
    const text = t("First what went beyond a limit, who saw it and what was done. Then gaps, corrections and a grid of the days. The CSV file has all figures.");
    const tools = element("div.tools.ends", {}, field(t("Month"), this.#month), this.#place.element, this.#open, this.#sheet);
    const mail = manualLink("use/records.md#the-monthly-log", t("Have it mailed each month"));
    this.element = element("div.explore", {}, tabs("log"), element("section.panel.spaced", {}, element("p", { text }), tools, this.#signing, element("p.quiet", {}, mail)));
  }

  show() {
    const chosen = { month: this.#month.value, place: this.#place.element.value };
    setQuery(chosen);
    const reader = { language, locale: new Intl.NumberFormat().resolvedOptions().locale, time_zone: timeZone() };
    this.#open.href = `/report${queryText({ ...chosen, ...reader, format: "html" })}`;
    this.#sheet.href = `/report${queryText({ ...chosen, ...reader, format: "csv" })}`;
    this.tick();
  }

  async #sign() {
    const what = [this.#place.element, this.#month].map((one) => one.selectedOptions[0]?.text).filter(Boolean).join(", ");
    const text = t("The log is then kept as it is now, for good. Whatever comes later is an addendum. There is no undo.");
    if (!(await confirmed(t`Sign the log: ${what}?`, text, t("Sign this month")))) return;
    const body = { month: this.#month.value, place: this.#place.element.value || undefined, time_zone: timeZone(), by: author() };
    try {
      await json("/report/sign", { method: "POST", body, timeout: SIGNING_MILLISECONDS });
      tell(t("The log is signed. Print it, so that you have its digest on paper."));
    } catch (error) {
      tell(t`Not done: ${error.message}.`, "bad");
    }
  }

  changed() {}

  tick() {
    this.#signing.hidden = !may("operate") || this.#month.selectedIndex === 0;
  }

  dispose() {
    this.#place.dispose();
  }
}
