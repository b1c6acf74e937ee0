// A list of the calibrations and services that fall due, the most urgent first.

import { Editor, button } from "../device/editor.js";
import { list, query } from "../live/api.js";
import { names } from "../live/names.js";
import { may } from "../live/session.js";
import { isObject } from "../live/shapes.js";
import { deviceAddress } from "../parts/address.js";
import { renew } from "../parts/arrange.js";
import { element, say } from "../parts/dom.js";
import { calendarDay, count, counted, isolated, when } from "../parts/format.js";
import { t } from "../words/language.js";
import { calibrationForm, removeServiceButton, servicedButton } from "./forms.js";

/**
 * @typedef {{what: string, state: string, device_id: string, device_name?: string, place?: string, calibrated?: string, due?: string, days_left?: number,
 *   type?: string, type_name?: string, every_hours?: number, hours?: number, serviced?: string}} DueItem
 */

const ASK_EVERY_MILLISECONDS = 30000;
/** The list grows by this many rows at a time. */
const ROWS_SHOWN = 50;
/** @type {Record<string, string[]>} The word of each state, and the priority of its alarm. */
const STATES = { overdue: [t("overdue"), "medium"], uncounted: [t("not counted"), "low"], soon: [t("soon"), "low"], ok: [t("in time"), "none"] };

/** @param {unknown} row @returns {row is DueItem} */
const isItem = (row) => isObject(row) && typeof row.device_id === "string" && typeof row.state === "string";

/** @param {DueItem} item @returns {string[]} what is due, and when it was last done */
function wordsOf({ what, device_id: id, calibrated, due = "", days_left: days = 0, type = "", type_name, every_hours: every, hours, serviced }) {
  if (what === "service") {
    const last = serviced ? t`last serviced ${when(Date.parse(serviced))}` : "";
    if (hours === undefined) return [t("Service"), t`its running hours cannot be counted, because ${isolated(type)} has no readings or no unit of time`];
    return [t`Service: ${count(Math.floor(hours))} of ${count(every)} running hours`, [t`counted by ${isolated(type_name ?? names.metric(id, type))}`, last].filter(Boolean).join(", ")];
  }
  const left = days === 0 ? t("today") : days > 0 ? t`days left: ${count(days)}` : t`${counted(-days, "day")} late`;
  return [t`Calibration: due on ${calendarDay(due)}`, [left, calibrated && t`last calibrated ${calendarDay(calibrated)}`].filter(Boolean).join(", ")];
}

export class DueList {
  #editor = new Editor();
  #list = element("ul.due-list");
  #said = element("p.quiet", { role: "status" });
  #more = button("more-due", "", () => this.#draw((this.#rowsMax += ROWS_SHOWN)));
  element = element("section.panel.due", { "aria-label": t("Due"), hidden: true }, this.#editor.element, this.#list, this.#more, this.#said);
  /** Empty for the whole plant. */
  place;
  #device;
  /** @type {DueItem[]} */
  #items = [];
  #rowsMax = ROWS_SHOWN;
  #round = 0;
  #askAt = Infinity;
  dispose = names.onChange(() => this.show());

  /** @param {Site} _site @param {string} place @param {string} device the one whose page this is */
  constructor(_site, place, device = "") {
    this.place = place;
    this.#device = device;
  }

  async show() {
    const round = ++this.#round;
    this.#askAt = performance.now() + ASK_EVERY_MILLISECONDS;
    const isNeeded = !this.#device || names.hasUpkeep(this.#device);
    const [answer] = await Promise.allSettled([isNeeded ? list(`/due${query({ place: this.place, device_id: this.#device })}`, isItem) : []]);
    if (round !== this.#round) return;
    this.#items = answer.status === "fulfilled" ? answer.value : [];
    const none = this.#items.length > 0 || this.#device ? "" : t("Nothing is planned. On a device's page, “More” has “Calibration” for the sensor, and “Service” for each metric. “Select” in the list of devices dates many at once.");
    const note = answer.status === "rejected" ? t`What falls due is not known: ${answer.reason.message}.` : none;
    say(this.#said, note);
    this.element.hidden = this.#items.length === 0 && !note;
    this.#draw(this.#rowsMax);
  }

  /** @param {number} rowsMax */
  #draw(rowsMax) {
    renew(this.#list, this.#items.slice(0, rowsMax).map((item) => this.#row(item)));
    this.#more.hidden = this.#items.length <= rowsMax;
    say(this.#more, t`Show ${count(Math.min(ROWS_SHOWN, this.#items.length - rowsMax))} more`);
  }

  /** @param {DueItem} item */
  #row(item) {
    const { what, state, device_id: id, type = "", place } = item;
    const [[word, priority], [due, past]] = [STATES[state] ?? [state, "none"], wordsOf(item)];
    const subject = this.#device ? [] : [element("a.where", { href: deviceAddress(id, { type }), dir: "auto", text: item.device_name ?? names.device(id) }), place && place !== this.place ? element("bdi.quiet", { text: place }) : null];
    const facts = element("p.setting-facts", {}, ...subject, element("span", { text: due }), element("span.quiet", { text: past }));
    const act = what === "service" ? (state === "uncounted" ? removeServiceButton : servicedButton)(id, type) : button("calibrate", t("New dates"), () => this.#calibrate(id));
    act.setAttribute("aria-label", `${act.textContent}: ${names.distinct(id)}`);
    return element("li.setting", { data: { due: what, of: id, metric: type } }, element("span.priority", { text: word, data: { priority } }), facts, may("operate") ? act : null);
  }

  /** @param {string} id */
  #calibrate(id) {
    const form = calibrationForm(id);
    this.#editor.open({ ...form, fields: [element("b.editor-title", { dir: "auto", text: names.distinct(id) }), ...form.fields] });
  }

  changed() {}

  tick() {
    if (performance.now() >= this.#askAt) this.show();
  }
}
