// The forms that write a note, announce work and strike readings out.

import { personField } from "../alarms/person.js";
import { field, input, mistake, select } from "../device/editor.js";
import { time } from "../live/api.js";
import { names } from "../live/names.js";
import { signedInPerson } from "../live/session.js";
import { element, say } from "../parts/dom.js";
import { fieldTime, moment } from "../parts/format.js";
import { tell } from "../parts/notice.js";
import { t } from "../words/language.js";
import { add } from "./entries.js";

const TEXT = { size: "40", maxlength: "1000" };
const WORK_MILLISECONDS = 4 * 3600000;

/** @param {string} name @param {number} value */
const timeInput = (name, value) => input(name, fieldTime(value), { type: "datetime-local", required: "" });
const person = () => (signedInPerson() ? null : personField());
/** @param {HTMLInputElement} control */
const timeOf = (control) => time(Date.parse(control.value));

/** @param {{device_id?: string, type?: string, place?: string, alarm?: string}} about @param {number} [at] offers a time to choose */
export function noteForm(about, at) {
  const text = input("text", "", { ...TEXT, required: "" });
  const chosen = at === undefined ? null : timeInput("at", at);
  return {
    title: t("Note"),
    fields: [field(t("Note"), text), chosen && field(t("Time"), chosen), person(), about.type ? element("p.editor-hint", { text: t("Click on the chart to choose the moment.") }) : null],
    save: () => add("note", { ...about, text: text.value.trim(), at: chosen ? timeOf(chosen) : undefined }),
    /** @param {ChartPoint} point */
    pick: ({ x }) => chosen && (chosen.value = fieldTime(x)),
  };
}

/** @param {string} id empty lets the person choose a place @param {number} now */
export function workForm(id, now, place = "") {
  const places = id ? null : select("place", place, names.places().map((one) => [one, one]));
  const [from, until, note] = [timeInput("from", now), timeInput("until", now + WORK_MILLISECONDS), input("note", "", TEXT)];
  const hint = element("p.editor-hint", { text: t("Alarms in this time are listed, but not sent. What is still wrong afterwards is sent then.") });
  return {
    title: t("Planned work"),
    word: t("Announce"),
    fields: [places && field(t("Place"), places), field(t("Note"), note), field(t("From"), from), field(t("Until"), until), person(), hint],
    save: () => add("work", { device_id: id || undefined, place: places?.value, from: timeOf(from), until: timeOf(until), note: note.value.trim() }),
  };
}

/** @param {string} id @param {string} type @param {ChartPoint | undefined} odd the reading to propose */
export function strikeForm(id, type, odd) {
  const reason = input("reason", "", { ...TEXT, required: "" });
  const [from, to] = ["from", "to"].map((name) => input(name, "", { type: "datetime-local", step: "1", required: "" }));
  const hint = element("p.editor-hint");
  const rule = t("Click on the chart to choose a reading, or give a span. Struck readings count in no chart, summary or usual range. The monthly log lists them, and you can put them back.");
  /** A local time can occur twice, so a picked reading keeps its own. */
  let picked = { text: "", time: NaN };
  /** @param {ChartPoint} point */
  const pick = ({ x, y }) => {
    from.value = to.value = `${fieldTime(x)}:${String(new Date(x).getSeconds()).padStart(2, "0")}`;
    picked = { text: from.value, time: x };
    say(hint, `${moment(x)}: ${names.value(id, type, y)}. ${rule}`);
  };
  say(hint, rule);
  if (odd) pick(odd);
  return {
    title: t("Strike out"),
    word: t("Strike out"),
    fields: [field(t("Reason"), reason), field(t("From"), from), field(t("Through"), to), person(), hint],
    pick,
    async save() {
      const isPicked = from.value === picked.text && to.value === picked.text;
      const [start, end] = isPicked ? [picked.time, picked.time + 1] : [Date.parse(from.value), Date.parse(to.value) + 1000];
      if (!(start < end)) throw mistake(to, t("choose a time that is not before the first"));
      await add("strike", { device_id: id, type, from: time(start), to: time(end), reason: reason.value.trim() });
      tell(t("Struck out. The list below the charts can put it back."));
    },
  };
}
