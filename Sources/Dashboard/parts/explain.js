// Puts alarms, episodes and readings into plain words, with the metric's unit and the reader's number format.
// The node has the same words for its messages (Finding+Words.swift), and a test compares the two.

import { names } from "../live/names.js";
import { language, quoted, t } from "../words/language.js";
import { ofDiary } from "./diary-words.js";
import { calendarDay, count, counted, duration, isolated, number, when } from "./format.js";
import { Measure } from "./measure.js";

/** The kinds of finding that say that the value is too high or too low. */
const LEVELS = new Set(["unexpected", "record", "lasting", "unlike_others", "unusual"]);

/** @type {Record<string, string>} Words for each `what`, used if the finding is missing or unknown. */
const KINDS = {
  far: t("far outside its usual range"),
  level: t("outside its usual range"),
  contact: t("in a state that it rarely has"),
  stuck: t("the value does not change"),
  pattern: t("in one state for longer than ever before"),
  drift: t("drifting away from its earlier values"),
  together: t("its values do not fit together as they usually do"),
  peers: t("unlike its peers"),
  silence: t("no readings"),
  limit: t("outside its limit"),
  forecast: t("heading for its limit"),
  due: t("a calibration or a service is due"),
  system: t("Starling itself is in trouble"),
};

/**
 * Says what is wrong: "18 °C warmer than usual: 24 °C, usually 3.5 to 6".
 * @param {Explained} alarm
 * @returns {string}
 */
export function explain(alarm) {
  const { finding, present } = alarm;
  if (present) {
    const worst = { ...alarm, present: undefined };
    return explain({ ...worst, ...present, usual: undefined, usual_now: undefined }) + t`; earlier: ${explain(worst)}`;
  }
  const measure = measureOf(alarm);
  if (!finding) return unknown(alarm, measure);
  const words = ofValue(finding, measure) ?? ofDiary(finding, measure) ?? ofDevice(finding, alarm);
  // A newer node may know more kinds than this page.
  if (words === null && finding.kind !== "other" && finding.text) return isolated(finding.text);
  const others = finding.expected === undefined || finding.peers !== undefined ? "" : t`${finding.kind === "context" ? t(", where") : ";"} the other metrics say ${measure.of(finding.expected)}`;
  return (words ?? (finding.phrase ? isolated(quoted(finding.translations?.[language]) ?? finding.phrase) : unknown(alarm, measure))) + others + (finding.deleted ? t("; its readings were deleted") : finding.unwatched ? t("; its limit was removed") : finding.retired ? t("; the device was retired") : "");
}

/**
 * The short form, for a headline: "24 °C, usually 3.5 to 6". Where that would not show the fault, it is `explain`.
 * @param {Explained} alarm
 */
export function valueAndUsual(alarm) {
  const measure = measureOf(alarm);
  return !alarm.present && LEVELS.has(alarm.finding?.kind ?? "") && measure.offUsual() ? measure.figures() : explain(alarm);
}

/** @param {string} id @param {MetricRow} row the newest reading of a metric */
export function explainRow(id, { type, value, finding, result, isSilent, isError, time }) {
  if (isSilent) return t`no readings since ${when(time)}`;
  if (result === "anomaly") return explain({ device_id: id, type, value, finding });
  if (isError) return t("a sensor error, no measurement");
  return result === "normal" ? t("normal") : result === "learning" ? t("still learning") : t("not checked");
}

/** @param {Explained} alarm */
function measureOf(alarm) {
  return new Measure({ ...alarm, usual: alarm.usual?.length ? alarm.usual : alarm.finding?.usual }, alarm.finding?.rate);
}

/**
 * Words for a finding on the values of one series, or null for another kind.
 * @param {Finding} finding
 * @param {Measure} measure
 */
function ofValue(finding, measure) {
  const { side = "", value = NaN, seconds = 0 } = finding;
  // The node measured a span at the worst reading, and the state may have lasted since.
  const lasted = () => t`for at least ${spelled(seconds)}`;
  switch (finding.kind) {
    case "unexpected": return measure.against(side, finding.hour !== undefined);
    case "record": return measure.beyond(value, side, finding.edge ?? NaN);
    case "lasting": return measure.offUsual() || measure.after(t("still unusual"));
    case "unlike_others": return measure.offUsual() || measure.after(t("far from what other devices report"));
    case "unusual": return measure.offUsual() || measure.after(t("an unusual value"));
    case "limit": return limit(finding, measure);
    case "state": return t`is in the state ${isolated(finding.phrase ?? t("that its limit names"))}`;
    case "rare": return t`shows ${measure.of(value)}, which it rarely does`;
    case "stuck": return t`stuck at ${measure.of(value)} ${lasted()}`;
    case "stopped": return t("the counter has stopped");
    case "staying": return t`${side === "above" ? t("above") : t("at or below")} ${measure.of(value)} ${lasted()}, longer than ever before`;
    case "drift": return t`drifting: ${measure.of(finding.distance ?? NaN)} ${measure.word(side)} over the last day than on the days before`;
    case "forecast": return forecast(finding, measure);
    case "peers": return peers(finding, measure);
    case "not_a_number": return t("the device sent a value that is not a number");
    default: return null;
  }
}

/**
 * Words for a finding that may concern several metrics or devices, or null for another kind.
 * @param {Finding} finding
 * @param {Explained} alarm
 */
function ofDevice(finding, alarm) {
  const { device_id } = alarm;
  const { side = "", times = 0, types = [] } = finding;
  const metrics = types.map((type) => isolated(names.metric(device_id, type))).join(t(" and "));
  switch (finding.kind) {
    case "restless": return t`${metrics && `${metrics} `}fluctuates ${times >= 2 ? t`about ${count(times)} times as much as` : t("more than")} usual`;
    case "off_level": return t`${metrics} stays ${new Measure({ device_id, type: types[0], unit: types[0] === alarm.type ? alarm.unit : "" }).word(side)} than usual`;
    case "off_together": return t`${metrics} are both away from their usual values`;
    case "disagreement": return t`${metrics} do not move together as they usually do`;
    case "context": return t`${metrics} is ${measureOf(alarm).of(finding.value ?? NaN)}`;
    case "split": return split(finding, measureOf(alarm), [...(finding.device_ids ?? []).map((id) => names.device(id)), ...types.map((type) => names.metric(device_id, type))]);
    case "due": return due(finding);
    case "silence": return silence(finding, alarm);
    case "offline": return t`${silence(finding, alarm)}; it is reported offline`;
    case "expired": return t`${silence(finding, alarm)}; its last value has expired`;
    case "group_silence": return group(finding, t("fell silent"));
    case "group_anomaly": return group(finding, t("showed unusual values"), finding.bound === undefined ? "" : t`; the worst is ${limit(finding, measureOf(alarm))}`);
    default: return null;
  }
}

/** @param {Explained} alarm @param {Measure} measure */
function unknown(alarm, measure) {
  const what = alarm.what ?? (alarm.kind === "silence" ? "silence" : "level");
  if (alarm.device_id === "*") return t`several devices ${what === "silence" ? t("fell silent") : t("showed unusual values")} together`;
  if (what === "far" || what === "level") return measure.offUsual() || measure.after(KINDS[what]);
  return KINDS[what] ?? t("behaves unusually");
}

/** @param {Finding} finding @param {Measure} measure */
function limit({ value, side, bound, bounds = [] }, measure) {
  const numbers = (bound === undefined ? bounds : [bound]).map((one) => measure.of(one)).join(t(" to "));
  return `${value === undefined ? "" : `${measure.of(value)}, `}${side ? t(side) : t("not yet safely within")} ${numbers ? t`the limit of ${numbers}` : t("its limit")}`;
}

/** @param {Finding} finding @param {Measure} measure */
function forecast({ bound = NaN, seconds = 0 }, measure) {
  if (seconds === 0) return t`has reached ${measure.of(bound)}, as was forecast`;
  const days = Math.round(seconds / 86400);
  return t`reaches ${measure.of(bound)} ${days > 0 ? t`in about ${counted(days, "day")}, or sooner` : t("within hours")}`;
}

/** @param {Finding} finding @param {Measure} measure */
function peers({ value = 0, expected = 0, side, peers: others = 0 }, measure) {
  const percent = Math.round((100 * Math.abs(value - expected)) / expected);
  const isShare = !measure.isTemperature && value >= 0 && percent >= 10 && percent <= 100;
  const than = isShare ? t`gives ${count(percent)} % ${value < expected ? t("less") : t("more")}` : measure.word(side ?? "");
  return t`${than} than its ${counted(others, "peer")}: ${measure.of(value)}, where they have ${measure.of(expected)}`;
}

/** @param {Finding} finding @param {Measure} measure @param {string[]} fallen */
function split({ value = NaN, expected = NaN, peers: others = 0, apart = 0 }, measure, fallen) {
  const more = apart - 1 - fallen.length;
  return t`its group has split: ${count(apart)} of ${count(apart + others)} are near ${measure.of(value)}, and the others near ${measure.of(expected)}` + (fallen.length > 0 ? t`; with it: ${fallen.map(isolated).join(", ") + (more > 0 ? t` and ${count(more)} more` : "")}` : "");
}

/** @param {Finding & {overdue?: boolean}} finding */
function due({ text, types, date, overdue, peers: others = 0, value = NaN, bound = NaN }) {
  if (language === "en" && text) return text;
  if (types?.length) return t`its running hours cannot be counted, because ${types[0]} has no readings or no unit of time`;
  if (!date) return overdue ? t`has run ${count(value)} hours, and its service was due at ${number(bound)}` : t`has run ${count(value)} of the ${number(bound)} hours until its service`;
  const day = language === "en" ? date : calendarDay(date);
  const like = others === 0 ? "" : others === 1 ? t(", like that of 1 other sensor") : t`, like that of ${count(others)} other sensors`;
  return (overdue ? t`its calibration was due on ${day}` : t`its calibration is due on ${day}`) + like;
}

/** @param {number} seconds */
const spelled = (seconds) => duration(Math.round(seconds) * 1000);

/** @param {Finding} finding @param {Explained} alarm */
function silence({ seconds, interval, of_series }, { start, end }) {
  // The finding's span dates from when the node noticed the silence, so the alarm's own times go first.
  let length = seconds === undefined ? "" : t` for ${spelled(seconds)}`;
  if (start) length = end ? t` for ${duration(Date.parse(end) - Date.parse(start))}` : t` since ${when(Date.parse(start))}`;
  const words = t`no readings${of_series ? t(" of this metric") : ""}${length}`;
  if (interval === undefined) return words;
  return t`${words}; it usually reports ${interval < 1 ? t("at least once a second") : spelled(interval).startsWith("1 ") ? t`every${spelled(interval).slice(1)}` : t`every ${spelled(interval)}`}`;
}

/** @param {Finding} finding @param {string} verb */
function group({ devices = 0, device_ids = [], more, back, total }, verb, worst = "") {
  const some = device_ids.map((id) => isolated(names.device(id))).join(", ") + (more ? t` and ${count(more)} more` : "");
  const recovered = back === undefined ? "" : t`; ${count(back)} of ${count(total)} ${back === 1 ? t("is") : t("are")} back`;
  return t`${counted(devices, "device")} ${verb} together: ${some}${worst}${recovered}`;
}
