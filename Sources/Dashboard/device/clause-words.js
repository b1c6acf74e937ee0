// When a limit applies, in plain words: its hours, and what another point must show.

import { names } from "../live/names.js";
import { counted, exact, isolated } from "../parts/format.js";
import { t } from "../words/language.js";

/** @type {Record<string, string>} */
const TIME_UNITS = { s: "second", m: "minute", h: "hour", d: "day" };
/** @type {Record<string, number>} */
const SECONDS = { s: 1, m: 60, h: 3600, d: 86400 };
/** The node's words in hours (WeekHours.swift), and those of the reader. */
const HOUR_WORDS = new Map(Object.entries({
  mon: t("Mon"), tue: t("Tue"), wed: t("Wed"), thu: t("Thu"), fri: t("Fri"), sat: t("Sat"), sun: t("Sun"), night: "22:00-06:00", day: "06:00-22:00",
}));
/** Days, a time of day, or both. */
const SPAN = /^((mon|tue|wed|thu|fri|sat|sun)([-| ]|$))*([\d:]+-[\d:]+|night|day)?$/;

/** Examples to choose from. */
export const USUAL_HOURS = ["mon-fri 07:00-18:00", "mon-fri 07:00-18:00, sat 08:00-12:00", "22:00-06:00", "sat-sun"];
/** The hours that follow the calendar of each device's place. */
export const OPENINGS = new Map([["open", t("while its place is open")], ["closed", t("while its place is closed")]]);

/** @param {string} length such as `10m` */
export const lengthText = (length) => counted(Number.parseInt(length), TIME_UNITS[length.slice(-1)]);

/** @param {string} length @returns {number} NaN if it is no duration */
export const secondsOf = (length) => Number.parseInt(length) * SECONDS[length.slice(-1)];

/** @param {string[]} offered @param {string} [chosen] */
export const lengths = (offered, chosen = "") => [...new Set([...offered, chosen])].filter(secondsOf).sort((one, other) => secondsOf(one) - secondsOf(other)).map((one) => [one, lengthText(one)]);

/**
 * Three or more days in a row become a range.
 * @param {string} hours such as `mon-fri 07:00-18:00`
 */
export function hoursText(hours) {
  const week = [...HOUR_WORDS.keys()].join("|");
  const ranged = hours.replace(/(?<![|-])([a-z]{3})(?:\|[a-z]{3})+\|([a-z]{3})(?![|-])/g, (days, first, last) => (week.includes(days) ? `${first}-${last}` : days));
  return ranged.replace(/[a-z]+/gi, (word) => HOUR_WORDS.get(word.toLowerCase()) ?? word).replaceAll("-", "–");
}

/**
 * Puts hours that a person has typed into the node's words.
 * @param {string} text
 * @returns {string | null} null if they have another form than the node's, which checks the numbers
 */
export function writtenHours(text) {
  const written = new Map([...HOUR_WORDS].map(([word, shown]) => [shown.toLowerCase(), word]));
  const hours = text.trim().toLowerCase().replace(/\s*[–−-]\s*/g, "-").replace(/\s+/g, " ").replace(/[a-z]+/g, (word) => written.get(word) ?? word);
  return hours.split(",").every((part) => SPAN.test(part.trim())) ? hours : null;
}

/**
 * Whether there are times at which a limit does not apply.
 * @param {Partial<ValueLimit>} limit
 */
export const canRest = (limit) => Boolean(limit.hours || limit.while);

/** @param {Circumstance} circumstance @param {string} guarded the device whose names it uses if it has none of its own */
function circumstanceText({ device_id: other, type, is = [], low, high, after, at_most: restMax = "never" }, guarded) {
  const id = other ?? guarded;
  const metric = isolated(names.metric(id, type));
  const point = other ? t`${metric} of ${isolated(names.device(other))}` : metric;
  const [from, to] = [low, high].map((value) => (value === undefined ? "" : `${exact(value)} ${isolated(names.unit(id, type))}`.trim()));
  const bounds = from && to ? t`between ${from} and ${to}` : from ? t`at least ${from}` : t`at most ${to}`;
  const parts = [
    t`only while ${point} is ${is.length > 0 ? is.map(isolated).join(t(" or ")) : bounds}`,
    after && t`with ${lengthText(after)} to settle`,
    restMax !== "never" && t`resting ${lengthText(restMax)} at most`,
  ];
  return parts.filter(Boolean).join(", ");
}

/** @param {ValueLimit} limit @param {string} guarded @returns {string[]} empty for a limit that applies at all times */
export function timesTexts(limit, guarded) {
  return [limit.hours ? t`only ${OPENINGS.get(limit.hours) ?? hoursText(limit.hours)}` : "", limit.while ? circumstanceText(limit.while, guarded) : ""].filter(Boolean);
}
