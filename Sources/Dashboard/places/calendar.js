// The calendar of a place: its opening hours, holidays and recurring work, with those that it has from the places around it.

import { USUAL_HOURS, hoursText, writtenHours } from "../device/clause-words.js";
import { Editor, VERBATIM, button, field, input, mistake, suggestions } from "../device/editor.js";
import { hasSomePlaces, may } from "../live/session.js";
import { renew } from "../parts/arrange.js";
import { element, say } from "../parts/dom.js";
import { count, counted, fieldTime, isolated } from "../parts/format.js";
import { confirmed, tell } from "../parts/notice.js";
import { t } from "../words/language.js";
import { daysText, holidayOf, holidayText, repeatText, yearly } from "./holidays.js";
import * as requests from "./requests.js";
import { PlaceTab, panel, source } from "./tab.js";
import { WorkPanel } from "./work.js";

/** `CalendarPatch.fileBytesMax`. */
const MEBIBYTES_MAX = 2;
/** `PlaceCalendar.Holiday.daysMax`. */
const DAYS_MAX = 366;
const DAY_MILLISECONDS = 86400000;

export class CalendarView extends PlaceTab {
  #site;
  #work = new WorkPanel(this);
  #editors = { hours: new Editor(), holiday: new Editor() };
  #file = element("input", { type: "file", accept: ".ics,text/calendar", hidden: true, on: { change: () => this.#upload() } });
  #part = {
    hours: element("p.setting-facts.opening-hours"),
    coming: element("ul.holidays", { tabindex: "-1" }),
    none: element("p.quiet", { text: t("No holiday is coming.") }),
    past: element("ul"),
    pastTitle: element("summary"),
    result: element("div.calendar-result", { role: "status" }),
    unseen: element("p.quiet", { text: t("The places around yours may add hours and holidays that you cannot see.") }),
  };
  #past = element("details.past-holidays", {}, this.#part.pastTitle, this.#part.past);

  /** @param {Site} site @param {string} path */
  constructor(site, path) {
    super(path);
    this.#site = site;
    const part = this.#part;
    const about = element("p.quiet", { text: t("A limit can apply only while its place is open, or only while it is closed. On a holiday the place is closed all day.") });
    const holidayActs = [button("add-holiday", t("Add a holiday"), () => this.#addHoliday()), button("upload-holidays", t("Upload an .ics file"), () => this.#file.click()), this.#file];
    const hours = panel(t("Opening hours"), [button("opening-hours", t("Set the hours"), () => this.#editHours())], part.hours, this.#editors.hours.element, about, part.unseen);
    const holidays = panel(t("Holidays"), holidayActs, this.#editors.holiday.element, part.result, part.coming, part.none, this.#past);
    this.panels.append(element("div.side-by-side", {}, element("div.place-panels", {}, hours, this.#work.element), holidays));
  }

  draw() {
    const [part, places] = [this.#part, this.places];
    this.#work.draw();
    const giver = places.find((place) => place.open);
    const hours = element(giver ? "b" : "span", { text: giver?.open ? hoursText(giver.open) : t("No opening hours are set.") });
    renew(part.hours, [hours, ...(giver && giver !== places[0] ? [source(giver)] : [])]);
    part.unseen.hidden = !hasSomePlaces() || !places[places.length - 1].path.includes("/");
    const today = fieldTime(this.#site.feed.now).slice(0, 10);
    const [coming, past] = [true, false].map((isComing) => {
      const rows = places.flatMap((place) => yearly((place.holidays ?? []).map(holidayOf).filter(({ last }) => last >= today === isComing)).map((years) => ({ place, years })));
      return rows.sort((one, other) => one.years[0].text.localeCompare(other.years[0].text)).map(({ place, years }) => this.#item(place, years));
    });
    renew(part.coming, coming);
    renew(part.past, past);
    part.none.hidden = coming.length > 0;
    this.#past.hidden = past.length === 0;
    say(part.pastTitle, t`Holidays that are over: ${count(past.length)}`);
  }

  /** @param {PlantPlace} place whose holiday it is @param {Holiday[]} years */
  #item(place, years) {
    const isOwn = place === this.places[0];
    const facts = element("p.setting-facts", {}, element("b", { text: daysText(years[0]) }), element("bdi", { text: years[0].name }), element("span.quiet", { text: repeatText(years) }), isOwn ? null : source(place));
    const remove = button("remove-holiday", t("Remove"), () => this.#remove(years));
    remove.setAttribute("aria-label", `${t("Remove")}: ${holidayText(years)}`);
    return element("li.setting", {}, facts, isOwn && may("operate") ? remove : null);
  }

  #editHours() {
    const [own] = this.places;
    const examples = USUAL_HOURS.map(hoursText);
    const hours = input("open", hoursText(own.open ?? ""), { size: "36", ...VERBATIM });
    /** @param {string | null} open */
    const set = (open) => requests.setCalendar(own.id, { open }).then(() => this.show());
    const save = () => {
      const written = writtenHours(hours.value);
      if (written === null) throw mistake(hours, t`write the hours like ${examples[1]}`);
      return set(written || null);
    };
    const hint = element("p.editor-hint", { text: `${t`By the plant's clock, such as ${examples[1]}.`} ${t("The places in this one have these hours too, unless they have their own.")}` });
    this.#editors.hours.open({ title: t("Opening hours"), fields: [field(t("Opening hours"), hours), suggestions(hours, examples), hint], save, remove: own.open ? () => set(null) : undefined });
  }

  #addHoliday() {
    const days = { type: "date", min: "2000-01-01", max: "9999-12-31" };
    const [first, last, name] = [input("first", "", { ...days, required: "" }), input("last", "", days), input("name", "", { maxlength: "64" })];
    const save = () => {
      const length = (Date.parse(last.value || first.value) - Date.parse(first.value)) / DAY_MILLISECONDS + 1;
      if (length < 1) throw mistake(last, t("the last day is before the first"));
      if (length > DAYS_MAX) throw mistake(last, t("a holiday lasts at most a year"));
      return this.#change((holidays) => [...holidays, `${first.value}..${last.value || first.value} ${name.value}`.trim()]);
    };
    this.#editors.holiday.open({ title: t("Add a holiday"), word: t("Add"), fields: [field(t("Day"), first), field(t("Last day, if several"), last), field(t("Name"), name)], save });
  }

  /** @param {Holiday[]} years */
  async #remove(years) {
    if (!(await confirmed(t("Remove this holiday?"), holidayText(years), t("Remove")))) return;
    try {
      await this.#change((holidays) => holidays.filter((text) => !years.some((one) => one.text === text)));
      this.#part.coming.focus({ preventScroll: true });
    } catch (error) {
      tell(t`Not done: ${error.message}.`, "bad");
    }
  }

  /** @param {(holidays: string[]) => string[]} change */
  async #change(change) {
    const own = await this.fresh();
    await requests.setCalendar(own.id, { holidays: change(own.holidays ?? []) });
    await this.show();
  }

  async #upload() {
    const [file, [own], { result }] = [this.#file.files?.[0], this.places, this.#part];
    if (!file) return;
    // Without this, choosing the same file again after a correction fires no event.
    this.#file.value = "";
    const name = isolated(file.name);
    result.replaceChildren(element("p", { text: t`Checking ${name}…` }));
    try {
      if (file.size > MEBIBYTES_MAX * 2 ** 20) throw new Error(t`it is larger than ${MEBIBYTES_MAX} MiB: split it into several files`);
      const { holidays = [], skipped = [] } = await requests.addHolidays(own.id, await file.arrayBuffer());
      const added = yearly(holidays.filter((text) => !own.holidays?.includes(text)).map(holidayOf));
      await this.show();
      result.replaceChildren(element("p", { text: t`${name} added ${counted(added.length, "holiday")}. Check the list, and remove the days on which people work.` }));
      if (skipped.length === 0) return;
      const events = [...new Set(skipped)].map((event) => isolated(event) || t("without a name")).join(", ");
      result.append(element("p.notice.skipped", { text: t`Skipped, because they are no whole days or do not repeat on the same date: ${events}. Add by hand those that are holidays.` }));
    } catch (error) {
      result.replaceChildren(element("p.notice", { text: `${t`${name} was not accepted. Nothing was changed.`} ${t`The reason: ${error.message}.`}` }));
    }
  }
}
