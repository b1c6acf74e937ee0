// The stored form of a service, and the changes of a place's recurring work, in plain words.

import { hoursText } from "../device/clause-words.js";
import { exact, isolated } from "../parts/format.js";
import { t } from "../words/language.js";

/** @typedef {Record<string, string[] | undefined> | null} Calendar */

/** @param {string} stored the hours, both bounds or “-”, and the states, parted by tabs */
export function serviceText(stored) {
  const [hours, low, high, ...states] = stored.split("\t");
  const [every, from, to] = [hours, low, high].map((text) => (Number.isFinite(Number(text)) ? exact(Number(text)) : ""));
  const test = states.map(isolated).join(t(" or ")) || (from && to ? t`between ${from} and ${to}` : from ? t`at least ${from}` : to && t`at most ${to}`);
  return test ? t`every ${every} hours, counted while it is ${test}` : t`every ${every} hours on this hour meter`;
}

/** @param {Calendar} calendar */
const workOf = (calendar) => (calendar?.work ?? []).map((hours, index) => `${hoursText(hours)} ${isolated(calendar?.note?.[index] ?? "")}`.trim());

/** @param {string} place @param {Calendar} old @param {Calendar} now */
export function workTexts(place, old, now) {
  const [before, after] = [workOf(old), workOf(now)];
  return [
    ...after.filter((work) => !before.includes(work)).map((work) => t`${place}: the recurring work “${work}” was added.`),
    ...before.filter((work) => !after.includes(work)).map((work) => t`${place}: the recurring work “${work}” was removed.`),
  ];
}
