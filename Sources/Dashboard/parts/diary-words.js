// Puts what a series' diary has found into plain words. The node has the same in DiaryText.swift.

import { language, t } from "../words/language.js";
import { count, duration, number } from "./format.js";

/** @type {Record<string, [string, number]>} The units of power, with the unit of a day's amount and the factor that gives it. */
const POWERS = { W: ["kWh", 0.024], kW: ["kWh", 24], MW: ["MWh", 24] };
/** @type {Record<string, number>} */
const FLOWS = { s: 86400, min: 1440, h: 24 };
/** A speed adds up to nothing that is used. */
const SPEEDS = new Set(["m/s", "mm/s", "km/h", "1/min"]);

/**
 * Words for a finding of the diary, or null for another kind.
 * @param {Finding} finding
 * @param {import("./measure.js").Measure} measure
 */
export function ofDiary(finding, measure) {
  const { side = "", value = 0, before = 0, hour = 0 } = finding;
  const [now, usually, since] = [measure.of(value), measure.of(before), day(finding.date)];
  switch (finding.kind) {
    case "base_load": return baseLoad(finding, measure, since);
    case "creep": return t`${measure.word(side)} week after week since ${since}: ${now} in its quietest hour, up to then ${usually}`;
    case "starts": return t`starts ${count(Math.round(value))} times a day since ${since}, usually ${count(Math.round(before))} times`;
    case "run_length": return t`runs for ${spelled(value)} at a time since ${since}, usually for ${spelled(before)}`;
    case "routine": return t`reached only ${now} in the hour from ${`${String(hour).padStart(2, "0")}:00`} on ${since}, usually ${usually}`;
    case "timetable":
      if (measure.isTemperature || Math.abs(value - before) <= 0.1 * Math.abs(before)) return t`lacked its usual course on ${since}`;
      return t`${side === "above" ? t("did not rest as usual") : t("did not work as usual")} on ${since}: ${now} over the day, usually ${usually}`;
    case "late": return value < 0 ? t`its day runs ${spelled(-value * 3600)} early since ${since}` : t`its day runs ${spelled(value * 3600)} late since ${since}`;
    case "shifted": return t`has been much ${measure.word(side)} for hours: about ${now}, usually ${usually}`;
    default: return null;
  }
}

/**
 * Writes the figure of one day, for the kinds of finding that have such figures.
 * @param {string} kind
 * @param {number} value
 * @param {import("./measure.js").Measure} measure
 */
export function figureOf(kind, value, measure) {
  if (kind === "starts") return count(Math.round(value));
  if (kind === "run_length") return spelled(value);
  return kind === "timetable" || kind === "late" ? `${count(Math.max(0, Math.round(100 * value)))} %` : measure.of(value);
}

/** @param {Finding} finding @param {import("./measure.js").Measure} measure @param {string} since */
function baseLoad({ side = "above", value = 0, before = 0, hour = 12 }, measure, since) {
  const when = hour < 6 || hour >= 22 ? t("at night") : t("in its quietest hour");
  const more = Math.abs(value - before);
  const [unit, factor] = daily(measure) ?? [];
  if (!factor) return t`${measure.word(side)} ${when} since ${since}: ${measure.of(value)}, usually ${measure.of(before)}`;
  const total = Number((more * factor).toPrecision(2));
  return t`uses ${measure.of(more.toPrecision(3))} more ${when} since ${since}, about ${[total >= 100 ? count(total) : number(total), unit].filter(Boolean).join(" ")} a day`;
}

/**
 * @param {import("./measure.js").Measure} measure
 * @returns {[string, number] | null} null unless the series is a rate, whose day adds up to an amount
 */
function daily({ unit, isRate }) {
  if (isRate) return [unit, 24];
  if (Object.hasOwn(POWERS, unit)) return POWERS[unit];
  const [, amount, time] = /^(.*)\/(s|min|h)$/.exec(unit) ?? [];
  return time && !SPEEDS.has(unit) ? [amount, FLOWS[time]] : null;
}

/** "Tuesday (2027-01-05)" */
function day(date = "–") {
  const noon = new Date(`${date}T12:00Z`);
  return Number.isNaN(noon.getTime()) ? date : `${noon.toLocaleDateString(language, { weekday: "long", timeZone: "UTC" })} (${date})`;
}

/** @param {number} seconds */
const spelled = (seconds) => duration(Math.round(seconds) * 1000);
