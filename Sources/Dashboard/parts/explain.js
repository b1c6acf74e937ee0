// Puts alarms, episodes and readings into plain words, with the metric's unit and the reader's number format.
// The node has the same words for its messages (Finding+Words.swift), and a test compares the two.

import { names } from "../live/names.js";
import { count, counted, duration, isolated, when } from "./format.js";
import { Measure } from "./measure.js";

/** The kinds of finding that say that the value is too high or too low. */
const LEVELS = new Set(["unexpected", "record", "lasting", "unlike_others", "unusual"]);

/** @type {Record<string, string>} Words for each `what`, used if the finding is missing or unknown. */
const KINDS = {
  far: "far outside its usual range",
  level: "outside its usual range",
  contact: "in a state that it rarely has",
  stuck: "the value does not change",
  pattern: "in one state for longer than ever before",
  drift: "drifting away from its earlier values",
  together: "its values do not fit together as they usually do",
  peers: "unlike its peers",
  silence: "no readings",
  limit: "outside its limit",
  forecast: "heading for its limit",
  system: "Starling itself is in trouble",
};

/**
 * Says what is wrong: "18 °C warmer than usual: 24 °C, usually 3.5 to 6".
 * @param {Explained} alarm
 */
export function explain(alarm) {
  const { finding } = alarm;
  const measure = measureOf(alarm);
  if (!finding) return unknown(alarm, measure);
  const words = ofValue(finding, measure) ?? ofDevice(finding, alarm);
  // A newer node may know more kinds than this page.
  if (words === null && finding.kind !== "other" && finding.text) return isolated(finding.text);
  const others = finding.expected === undefined || finding.peers !== undefined ? "" : `${finding.kind === "context" ? ", where" : ";"} the other metrics say ${measure.of(finding.expected)}`;
  return (words ?? (finding.phrase ? isolated(finding.phrase) : unknown(alarm, measure))) + others + (finding.deleted ? "; its readings were deleted" : finding.unwatched ? "; its limit was removed" : finding.retired ? "; the device was retired" : "");
}

/**
 * The short form, for a headline: "24 °C, usually 3.5 to 6". Where that would not show the fault, it is `explain`.
 * @param {Explained} alarm
 */
export function valueAndUsual(alarm) {
  const measure = measureOf(alarm);
  return LEVELS.has(alarm.finding?.kind ?? "") && measure.offUsual() ? measure.figures() : explain(alarm);
}

/** @param {string} id @param {MetricRow} row the newest reading of a metric */
export function explainRow(id, { type, value, finding, result, isSilent, isError, time }) {
  if (isSilent) return `no readings since ${when(time)}`;
  if (result === "anomaly") return explain({ device_id: id, type, value, finding });
  if (isError) return "a sensor error, no measurement";
  return result === "normal" ? "normal" : result === "learning" ? "still learning" : "not checked";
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
  const lasted = () => `for at least ${spelled(seconds)}`;
  switch (finding.kind) {
    case "unexpected": return measure.against(side, finding.hour !== undefined);
    case "record": return measure.beyond(value, side, finding.edge ?? NaN);
    case "lasting": return measure.offUsual() || measure.after("still unusual");
    case "unlike_others": return measure.offUsual() || measure.after("far from what other devices report");
    case "unusual": return measure.offUsual() || measure.after("an unusual value");
    case "limit": return limit(finding, measure);
    case "state": return `is in the state ${isolated(finding.phrase ?? "that its limit names")}`;
    case "rare": return `shows ${measure.of(value)}, which it rarely does`;
    case "stuck": return `stuck at ${measure.of(value)} ${lasted()}`;
    case "stopped": return "the counter has stopped";
    case "staying": return `${side === "above" ? "above" : "at or below"} ${measure.of(value)} ${lasted()}, longer than ever before`;
    case "drift": return `drifting: ${measure.of(finding.distance ?? NaN)} ${measure.word(side)} over the last day than on the days before`;
    case "forecast": return forecast(finding, measure);
    case "peers": return peers(finding, measure);
    case "split": return split(finding, measure);
    case "not_a_number": return "the device sent a value that is not a number";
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
  const metrics = types.map((type) => isolated(names.metric(device_id, type))).join(" and ");
  switch (finding.kind) {
    case "restless": return `${metrics && `${metrics} `}fluctuates ${times >= 2 ? `about ${count(times)} times as much as` : "more than"} usual`;
    case "off_level": return `${metrics} stays ${new Measure({ device_id, type: types[0], unit: types[0] === alarm.type ? alarm.unit : "" }).word(side)} than usual`;
    case "off_together": return `${metrics} are both away from their usual values`;
    case "disagreement": return `${metrics} do not move together as they usually do`;
    case "context": return `${metrics} is ${measureOf(alarm).of(finding.value ?? NaN)}`;
    case "silence": return silence(finding, alarm);
    case "offline": return `${silence(finding, alarm)}; it is reported offline`;
    case "expired": return `${silence(finding, alarm)}; its last value has expired`;
    case "group_silence": return group(finding, "fell silent");
    case "group_anomaly": return group(finding, "showed unusual values", finding.bound === undefined ? "" : `; the worst is ${limit(finding, measureOf(alarm))}`);
    default: return null;
  }
}

/** @param {Explained} alarm @param {Measure} measure */
function unknown(alarm, measure) {
  const what = alarm.what ?? (alarm.kind === "silence" ? "silence" : "level");
  if (alarm.device_id === "*") return `several devices ${what === "silence" ? "fell silent" : "showed unusual values"} together`;
  if (what === "far" || what === "level") return measure.offUsual() || measure.after(KINDS[what]);
  return KINDS[what] ?? "behaves unusually";
}

/** @param {Finding} finding @param {Measure} measure */
function limit({ value, side, bound, bounds = [] }, measure) {
  const numbers = (bound === undefined ? bounds : [bound]).map((one) => measure.of(one)).join(" to ");
  return `${value === undefined ? "" : `${measure.of(value)}, `}${side ?? "not yet safely within"} ${numbers ? `the limit of ${numbers}` : "its limit"}`;
}

/** @param {Finding} finding @param {Measure} measure */
function forecast({ bound = NaN, seconds = 0 }, measure) {
  if (seconds === 0) return `has reached ${measure.of(bound)}, as was forecast`;
  const days = Math.round(seconds / 86400);
  return `reaches ${measure.of(bound)} ${days > 0 ? `in about ${counted(days, "day")}, or sooner` : "within hours"}`;
}

/** @param {Finding} finding @param {Measure} measure */
function peers({ value = 0, expected = 0, side, peers: number = 0 }, measure) {
  const percent = Math.round((100 * Math.abs(value - expected)) / expected);
  const isShare = !measure.isTemperature && value >= 0 && percent >= 10 && percent <= 100;
  const than = isShare ? `gives ${count(percent)} % ${value < expected ? "less" : "more"}` : measure.word(side ?? "");
  return `${than} than its ${counted(number, "peer")}: ${measure.of(value)}, where they have ${measure.of(expected)}`;
}

/** @param {Finding} finding @param {Measure} measure */
function split({ value = NaN, expected = NaN, peers: number = 0, apart = 0 }, measure) {
  return `its group has split: ${count(apart)} of ${count(apart + number)} are near ${measure.of(value)}, and the others near ${measure.of(expected)}`;
}

/** @param {number} seconds */
const spelled = (seconds) => duration(Math.round(seconds) * 1000);

/** @param {Finding} finding @param {Explained} alarm */
function silence({ seconds, interval, of_series }, { start, end }) {
  // The finding's span dates from when the node noticed the silence, so the alarm's own times go first.
  let length = seconds === undefined ? "" : ` for ${spelled(seconds)}`;
  if (start) length = end ? ` for ${duration(Date.parse(end) - Date.parse(start))}` : ` since ${when(Date.parse(start))}`;
  const words = `no readings${of_series ? " of this metric" : ""}${length}`;
  if (interval === undefined) return words;
  return `${words}; it usually reports ${interval < 1 ? "at least once a second" : `every ${spelled(interval).replace(/^1 /, "")}`}`;
}

/** @param {Finding} finding @param {string} verb */
function group({ devices = 0, device_ids = [], more, back, total }, verb, worst = "") {
  const some = device_ids.map((id) => isolated(names.device(id))).join(", ") + (more ? ` and ${count(more)} more` : "");
  const recovered = back === undefined ? "" : `; ${count(back)} of ${count(total)} ${back === 1 ? "is" : "are"} back`;
  return `${counted(devices, "device")} ${verb} together: ${some}${worst}${recovered}`;
}
