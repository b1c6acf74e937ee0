// The form of a weekly turn or of a swap: when it is, who is on duty, and who comes next.

import { USUAL_HOURS, hoursText, lengthText, lengths, writtenHours } from "../device/clause-words.js";
import { VERBATIM, field, input, mistake, select, suggestions } from "../device/editor.js";
import { element } from "../parts/dom.js";
import { fieldTime, isolated } from "../parts/format.js";
import { t } from "../words/language.js";
import { TURN_OPENINGS, dutyNames } from "./turns.js";

/** `Rota.namesMax`. */
const NAMES_MAX = 8;
const WAITS = ["5m", "10m", "15m", "30m", "1h"];

/**
 * One more list appears whenever the last one has a name.
 * @param {string[]} who
 */
function whoFields(who) {
  const { people, receivers } = dutyNames();
  // A name stays on offer if its phone is gone, or if the API has spelt it otherwise.
  const groups = /** @type {const} */ ([[t("People"), people], [t("Receivers"), receivers], [t("Other"), who.filter((name) => !people.includes(name) && !receivers.includes(name))]]);
  const box = element("div.turn-part");
  /** @type {HTMLSelectElement[]} */
  const lists = [];
  const add = (chosen = "") => {
    const list = select(`who-${lists.length}`, "", [["", lists.length === 0 ? t("choose…") : t("nobody")]]);
    for (const [label, all] of groups) if (all.length > 0) list.append(element("optgroup", { label }, ...all.map((value) => element("option", { value, text: value }))));
    list.value = chosen;
    box.append(field([t("On duty"), t("Next")][lists.length] ?? t("After that"), list));
    lists.push(list);
  };
  const grow = () => lists.length < NAMES_MAX && (lists.length < 2 || lists[lists.length - 1].value) && add();
  for (const name of who.length > 0 ? who : [""]) add(name);
  grow();
  box.addEventListener("change", grow);
  const read = () => {
    if (!lists[0].value) throw mistake(lists[0], t("choose who is on duty"));
    const twice = lists.find(({ value }, index) => value && lists.findIndex((one) => one.value === value) < index);
    if (twice) throw mistake(twice, t`${isolated(twice.value)} is in this turn twice`);
    return lists.map(({ value }) => value).filter(Boolean);
  };
  return { box, read };
}

/** @param {string} saved @param {string[]} taken the hours of the other turns, which would count first */
function hoursFields(saved, taken) {
  const isTyped = saved !== "" && !TURN_OPENINGS.has(saved);
  const kind = select("hours-kind", isTyped ? "typed" : saved, [["", taken.some(Boolean) ? t("All other hours") : t("All hours")], ...TURN_OPENINGS, ["typed", t("In these hours…")]]);
  const typed = input("hours", isTyped ? hoursText(saved) : "", { size: "32", placeholder: hoursText(USUAL_HOURS[0]), ...VERBATIM });
  const typedField = field(t("Hours, by the plant's clock"), typed);
  const show = () => (typedField.hidden = kind.value !== "typed");
  kind.addEventListener("change", show);
  show();
  const read = () => {
    const hours = kind.value !== "typed" ? kind.value : isTyped && typed.value === typed.defaultValue ? saved : writtenHours(typed.value) || null;
    if (hours === null) throw mistake(typed, t`write the hours like ${hoursText(USUAL_HOURS[1])}`);
    if (taken.includes(hours)) throw mistake(kind, t("another turn has these hours; change that one"));
    return { hours: hours || undefined };
  };
  return { box: element("div.turn-part", {}, field(t("When"), kind), typedField, suggestions(typed, USUAL_HOURS.map(hoursText))), read };
}

/** @param {Turn} turn @param {() => number} now */
function spanFields(turn, now) {
  const saved = [turn.from ?? "", turn.until ?? ""];
  const controls = ["from", "until"].map((name, index) => input(name, saved[index] ? fieldTime(Date.parse(saved[index])) : "", { type: "datetime-local", required: "", max: "9999-12-31T23:59" }));
  const read = () => {
    // A field drops the seconds, and cannot tell the two hours of a clock change apart.
    const [from, until] = controls.map(({ value, defaultValue }, index) => new Date((value === defaultValue && saved[index]) || value));
    if (until <= from) throw mistake(controls[1], t("the swap must end after it begins"));
    if (until.getTime() <= now()) throw mistake(controls[1], t("this time is over"));
    return { hours: turn.hours ?? undefined, from: from.toISOString(), until: until.toISOString() };
  };
  return { box: element("div.turn-part", {}, field(t("From"), controls[0]), field(t("Until"), controls[1])), read };
}

/**
 * @param {Turn} turn it is a swap if it has `from`
 * @param {{others: Turn[], wait: string, now(): number}} rota
 * @param {(turn: Turn, wait: string | undefined) => Promise<unknown>} put gets the wait only if it was changed
 */
export function turnForm(turn, { others, wait, now }, put) {
  const time = turn.from ? spanFields(turn, now) : hoursFields(turn.hours ?? "", others.filter(({ from }) => !from).map(({ hours }) => hours ?? ""));
  const who = whoFields(turn.who);
  const offered = lengths(WAITS, wait);
  const after = select("next-after", wait, offered.some(([length]) => length === wait) ? offered : [[wait, lengthText(wait)], ...offered]);
  const hint = element("p.editor-hint", { text: t("The lists have the people who have added their phone, and the other receivers.") });
  return {
    title: turn.from ? t("Swap") : t("Turn"),
    fields: [time.box, who.box, field(t("The next is told after (in all turns)"), after), hint],
    save: () => put({ ...time.read(), who: who.read() }, after.value === wait ? undefined : after.value),
  };
}
