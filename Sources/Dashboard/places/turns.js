// The turns of a rota in plain words, and the names that they can have.

import { hoursText, lengthText } from "../device/clause-words.js";
import { reach } from "../live/reach.js";
import { isolated, when } from "../parts/format.js";
import { quoted, t } from "../words/language.js";

/** `Rota.usualWait`. */
export const USUAL_WAIT = "15m";
/** The hours that follow the place's calendar. */
export const TURN_OPENINGS = new Map([["open", t("While open")], ["closed", t("While closed")]]);

/** @param {string} hours */
const turnHoursText = (hours) => TURN_OPENINGS.get(hours) ?? hoursText(hours);

/** @param {string} from @param {string} until */
const swapText = (from, until) => `${when(Date.parse(from))} – ${when(Date.parse(until))}`;

/** @param {Turn} turn @param {Turn[]} rota */
export function timeText({ hours, from, until }, rota) {
  if (from && until) return [swapText(from, until), hours && turnHoursText(hours)].filter(Boolean).join(" · ");
  return hours ? turnHoursText(hours) : rota.some((one) => one.hours && !one.from) ? t("All other hours") : t("All hours");
}

/** @param {string[]} who @param {string} wait @returns {string} empty if nobody comes after the first */
export function nextText([, ...next], wait = USUAL_WAIT) {
  const line = next.map(isolated).join(", ");
  return next.length === 0 ? "" : next.length === 1 ? t`then ${line}, if unseen for ${lengthText(wait)}` : t`then ${line}, each after another ${lengthText(wait)} unseen`;
}

/** The people who have a phone, and the receivers that belong to nobody. */
export function dutyNames() {
  const { compare } = new Intl.Collator(undefined, { numeric: true });
  const all = reach.receivers ?? [];
  const people = [...new Set(all.flatMap(({ person }) => person ?? []))];
  return { people: people.sort(compare), receivers: all.filter(({ person }) => !person).map(({ name }) => name).sort(compare) };
}

/** @param {string} name */
const phonelessText = (name) => t`${isolated(name)} has no phone, so their turns pass to the next.`;

/**
 * The node warns only in its answer to a new rota, but a phone can also go later.
 * @param {Turn[]} rota
 * @param {string[]} answered the node's warnings
 */
export function warningsOf(rota, answered) {
  const known = new Set(reach.receivers?.flatMap(({ name, person }) => [name, person?.toLowerCase()]));
  const idle = reach.receivers ? rota.flatMap(({ who }) => who).filter((name) => !known.has(name) && !known.has(name.toLowerCase())) : [];
  const told = answered.map((text) => {
    const found = /^(.+) has no phone for this place, so their turns pass to the next$/.exec(text);
    return found ? phonelessText(found[1]) : quoted(text);
  });
  return [...new Set([...told, ...idle.map(phonelessText)])];
}
