// Formats numbers, times and durations. Separators, time zone, clock and date order are the reader's.

import { language, t } from "../words/language.js";

/**
 * Creates a formatter on first use, because each takes milliseconds to construct.
 * @template Value
 * @param {() => {format(value: Value): string}} make
 * @returns {(value: Value) => string}
 */
function once(make) {
  /** @type {ReturnType<typeof make> | null} */
  let made = null;
  return (value) => (made ??= make()).format(value);
}

/** @param {Intl.NumberFormatOptions} options */
function numbers(options) {
  const all = { numberingSystem: "latn", useGrouping: false, ...options };
  return once(() => new Intl.NumberFormat(undefined, all));
}

/** @param {Intl.DateTimeFormatOptions} options */
function times(options) {
  return once(() => {
    const { hour12 } = new Intl.DateTimeFormat(undefined, { hour: "numeric" }).resolvedOptions();
    return new Intl.DateTimeFormat(language, { hour: hour12 ? "numeric" : "2-digit", hourCycle: hour12 ? "h12" : "h23", ...options });
  });
}

/** @param {Intl.DateTimeFormatOptions} options */
function dates(options) {
  return once(() => {
    const order = new Intl.DateTimeFormat(undefined, { day: "numeric", month: "short" }).formatToParts(0).map((part) => part.type);
    return new Intl.DateTimeFormat(language !== "en" ? language : order.indexOf("day") < order.indexOf("month") ? "en-GB" : "en-US", { day: "numeric", ...options });
  });
}

const plain = numbers({ maximumFractionDigits: 2 });
const small = numbers({ maximumSignificantDigits: 3 });
const grouped = numbers({ maximumFractionDigits: 0, useGrouping: true });
const clock = times({ minute: "2-digit", second: "2-digit" });
const minute = times({ minute: "2-digit" });
const day = dates({ month: "short" });
const dayAndYear = dates({ month: "short", year: "numeric" });
const date = dates({ weekday: "long", month: "long", year: "numeric" });
const month = dates({ day: undefined, month: "long", year: "numeric" });
const shortMonth = dates({ day: undefined, month: "short", year: "numeric" });
const decimalMark = () => plain(1.5)[1];

/**
 * Writes a number with all its digits and the reader's decimal mark, as an input field needs it.
 * @param {number | string} value
 */
export const exact = (value) => String(value).replace(".", decimalMark());

/**
 * Whether a value stands for a word that has no opposite (StateWord.swift).
 * @param {number} value
 */
export const isStateCode = (value) => value >= 9e15 && value < 9.001e15;

/**
 * Formats a measured value: two decimals, three significant digits below 1, an exponent at the extremes.
 * @param {unknown} value
 */
export function number(value) {
  if (typeof value !== "number" || !Number.isFinite(value)) return "–";
  if (isStateCode(value)) return t("a new state");
  const size = Math.abs(value);
  if (size >= 1e9 || (size > 0 && size < 1e-4)) return exact(value.toExponential(2));
  return size < 1 ? small(value || 0) : plain(value);
}

/** @param {unknown} value @param {string} [unit] */
export function withUnit(value, unit) {
  return unit && Number.isFinite(value) ? `${number(value)} ${isolated(unit)}` : number(value);
}

/**
 * Keeps a user's right-to-left text from reordering the sentence around it.
 * @param {string} text
 */
export function isolated(text) {
  const mayReorder = /[\u0590-\u08ff\u200f\u202a-\u202e\u2066-\u2069\ufb1d-\ufdff\ufe70-\ufefc\u{10800}-\u{10fff}\u{1e800}-\u{1efff}]/u.test(text);
  return mayReorder ? `\u2068${text.replace(/[\u2066-\u2069]/g, "")}\u2069` : text;
}

/**
 * Reads a number that a person typed. Point and comma both serve as the decimal mark, because a phone's keypad may
 * offer only one. "1,500" and "1.500" mean what they mean in the reader's format.
 * @param {string} text
 * @returns {number} NaN if the text is not a finite number
 */
export function parseNumber(text) {
  let digits = text.normalize("NFKC").replace(/[\u200e\u200f\u061c]/g, "").trim().replace(/[−–]/g, "-").replace("\u066b", decimalMark());
  // Arabic and Persian digits
  digits = digits.replace(/[\u0660-\u0669\u06f0-\u06f9]/g, (digit) => String(digit.charCodeAt(0) % 16));
  const group = /^[+-]?[1-9]\d{0,2}([ '’.,])(?:\d{2,3}\1)*\d{3}(?:(?!\1)[.,]\d*)?$/.exec(digits)?.[1];
  const isDecimal = /^[+-]?\d+[.,]\d+$/.test(digits) && !grouped(1e6).includes(group ?? "");
  if (group && !isDecimal) digits = digits.replaceAll(group, "");
  const value = /^[+-]?(\d+[.,]?\d*|[.,]\d+)(e[+-]?\d+)?$/i.test(digits) ? Number(digits.replace(",", ".")) : NaN;
  return Number.isFinite(value) ? value : NaN;
}

/**
 * Formats a count with its noun: "1 alarm", "2 alarms".
 * @param {number} value
 * @param {string} singular
 */
export function counted(value, singular, plural = `${singular}s`) {
  return `${count(value)} ${t(value === 1 ? singular : plural)}`;
}

/**
 * Formats a duration for a sentence: "40 minutes". `span` is the short form.
 * @param {number} milliseconds
 */
export function duration(milliseconds) {
  const seconds = Math.max(0, Math.floor(milliseconds / 1000));
  if (seconds < 60) return counted(seconds, "second");
  if (seconds < 7200 && seconds !== 3600) return counted(Math.floor(seconds / 60), "minute");
  return seconds < 48 * 3600 ? counted(Math.floor(seconds / 3600), "hour") : counted(Math.floor(seconds / 86400), "day");
}

/**
 * Formats a duration.
 * @param {number} milliseconds
 */
export function span(milliseconds) {
  const seconds = Math.max(0, Math.floor(milliseconds / 1000));
  if (seconds < 100) return `${seconds} s`;
  if (seconds < 6000) return `${Math.floor(seconds / 60)} min`;
  if (seconds < 48 * 3600) return `${Math.floor(seconds / 3600)} h`;
  return `${Math.floor(seconds / 86400)} d`;
}

/**
 * Summarises the cluster's health. Empty for a single node; names the unhealthy node if there is exactly one. Nodes
 * that have left are ignored.
 * @param {Member[]} members
 */
export function wellBeing(members) {
  const here = members.filter((member) => member.status !== "left");
  const unwell = here.filter((member) => member.status !== "alive");
  if (here.length < 2) return { text: "", isWell: true };
  if (unwell.length === 0) return { text: t`${here.length} nodes, all well`, isWell: true };
  if (unwell.length === 1) return { text: t`${here.length} nodes, ${unwell[0].name} is ${t(unwell[0].status)}`, isWell: false };
  const dead = unwell.filter((member) => member.status === "dead").length;
  const parts = [t`${here.length} nodes`];
  if (unwell.length > dead) parts.push(t`${unwell.length - dead} suspect`);
  if (dead > 0) parts.push(t`${dead} dead`);
  return { text: parts.join(", "), isWell: false };
}

/** @param {number} milliseconds */
export function timeOfDay(milliseconds) {
  return clock(new Date(milliseconds));
}

/**
 * Formats a timestamp: only the time if it is today, otherwise with the day.
 * @param {number} milliseconds
 */
export function moment(milliseconds, now = Date.now()) {
  if (!Number.isFinite(milliseconds)) return "–";
  const date = new Date(milliseconds);
  if (date.toDateString() === new Date(now).toDateString()) return clock(date);
  return `${date.getFullYear() === new Date(now).getFullYear() ? day(date) : dayAndYear(date)}, ${minute(date)}`;
}

/**
 * Formats a timestamp for a sentence, to the minute: "14:05", "yesterday 22:10", "tomorrow 06:00", "3 Mar, 14:05".
 * @param {number} milliseconds
 */
export function when(milliseconds, now = Date.now()) {
  const days = Math.round((new Date(milliseconds).setHours(12, 0, 0, 0) - new Date(now).setHours(12, 0, 0, 0)) / 86400000);
  const word = [t("yesterday "), "", t("tomorrow ")][days + 1];
  return word === undefined ? moment(milliseconds, now) : word + minuteOf(milliseconds);
}

/** @param {number} milliseconds */
export const dayOf = (milliseconds) => day(new Date(milliseconds));
/** @param {number} milliseconds */
export const dayAndYearOf = (milliseconds) => dayAndYear(new Date(milliseconds));
/** @param {string} text a date without a zone, such as `2027-11-20` */
export const calendarDay = (text) => (Date.parse(`${text}T12:00`) ? dayAndYearOf(Date.parse(`${text}T12:00`)) : text);
/**
 * Includes the year, because a list may span two.
 * @param {number} milliseconds
 */
export const dateOf = (milliseconds) => date(new Date(milliseconds));
/** @param {number} milliseconds */
export const monthOf = (milliseconds) => month(new Date(milliseconds));
/** @param {number} milliseconds */
export const shortMonthOf = (milliseconds) => shortMonth(new Date(milliseconds));
/** @param {number} milliseconds */
export const minuteOf = (milliseconds) => minute(new Date(milliseconds));

/**
 * Formats a count with thousands separators.
 * @param {unknown} value
 */
export function count(value) {
  return typeof value === "number" && Number.isFinite(value) ? grouped(value) : "–";
}

/**
 * Formats a rate per second, with one decimal below 10.
 * @param {number} perSecond
 */
export function rate(perSecond) {
  if (!Number.isFinite(perSecond)) return "–";
  return perSecond < 10 ? exact(Math.round(perSecond * 10) / 10) : grouped(perSecond);
}

/**
 * Formats a small fraction, such as an alarm rate, as a percentage.
 * @param {unknown} share
 */
export function smallShare(share) {
  if (typeof share !== "number" || !Number.isFinite(share)) return "–";
  if (share === 0) return "0 %";
  const percents = share * 100;
  return `${exact(percents < 0.01 ? percents.toPrecision(1) : percents < 1 ? percents.toFixed(2) : percents.toFixed(1))} %`;
}

/**
 * Formats a time as the value of a `datetime-local` field.
 * @param {number} time
 */
export const fieldTime = (time) => new Date(time - new Date(time).getTimezoneOffset() * 60000).toISOString().slice(0, 16);
