// The panel of a place's calendar with the work that comes every week, such as cleaning.

import { hoursText, writtenHours } from "../device/clause-words.js";
import { Editor, VERBATIM, button, field, input, mistake, suggestions } from "../device/editor.js";
import { journal } from "../live/journal.js";
import { may } from "../live/session.js";
import { renew } from "../parts/arrange.js";
import { element } from "../parts/dom.js";
import { t } from "../words/language.js";
import { setCalendar } from "./requests.js";
import { panel, source } from "./tab.js";

/** @typedef {{hours: string, note?: string}} WeeklyWork */

const EXAMPLES = ["tue 06:00-08:00", "mon-fri 18:00-19:00"].map(hoursText);

/** @param {PlantPlace & {work?: WeeklyWork[]}} place */
const workOf = (place) => place.work ?? [];
/** @param {WeeklyWork} one @param {WeeklyWork} other */
const isSame = (one, other) => one.hours === other.hours && one.note === other.note;

export class WorkPanel {
  #editor = new Editor();
  #list = element("ul.weekly-work");
  #about = element("p.quiet", { text: t("For cleaning and other work that comes every week. Alarms in these hours are listed, but not sent. What is still wrong afterwards is sent then. Holidays are left out.") });
  element = panel(t("Recurring work"), [button("add-work", t("Add recurring work"), () => this.#edit())], this.#editor.element, this.#list, this.#about);
  #tab;

  /** @param {import("./tab.js").PlaceTab} tab */
  constructor(tab) {
    this.#tab = tab;
  }

  draw() {
    renew(this.#list, this.#tab.places.flatMap((place) => workOf(place).map((work) => this.#item(place, work))));
  }

  /** @param {PlantPlace} place whose work it is @param {WeeklyWork} work */
  #item(place, work) {
    const isOwn = place === this.#tab.places[0];
    const facts = element("p.setting-facts", {}, element("b", { text: hoursText(work.hours) }), element("bdi", { text: work.note }), isOwn ? null : source(place));
    const change = button("change-work", t("Change"), () => this.#edit(work));
    change.setAttribute("aria-label", `${t("Change")}: ${hoursText(work.hours)}`);
    return element("li.setting", {}, facts, isOwn && may("operate") ? change : null);
  }

  /** @param {WeeklyWork} [old] */
  #edit(old) {
    const hours = input("work-hours", hoursText(old?.hours ?? ""), { size: "24", placeholder: EXAMPLES[0], ...VERBATIM });
    const note = input("work-note", old?.note ?? "", { placeholder: t`such as ${t("Cleaning")}` });
    const save = () => {
      const written = writtenHours(hours.value);
      if (!written) throw mistake(hours, t`write the hours like ${EXAMPLES[0]}`);
      return this.#replace(old, [{ hours: written, note: note.value.trim() || undefined }]);
    };
    const hint = element("p.editor-hint", { text: t("At most 12 hours at a stretch, and 42 hours a week in all. It also covers the places in this one.") });
    const fields = [field(t("Hours, by the plant's clock"), hours), suggestions(hours, EXAMPLES), field(t("Note"), note), hint];
    this.#editor.open({ title: t("Recurring work"), word: old ? t("Save") : t("Add"), fields, save, remove: old && (() => this.#replace(old, [])) });
  }

  /** @param {WeeklyWork | undefined} old @param {WeeklyWork[]} typed */
  async #replace(old, typed) {
    const own = await this.#tab.fresh();
    const work = [...workOf(own)];
    const index = old ? work.findIndex((one) => isSame(one, old)) : work.length;
    if (index < 0) {
      await this.#tab.show();
      throw new Error(t("somebody has changed this work meanwhile"));
    }
    work.splice(index, 1, ...typed);
    await setCalendar(own.id, { work });
    await Promise.all([this.#tab.show(), journal.refresh()]);
  }
}
