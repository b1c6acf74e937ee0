// Puts alarms, episodes and readings into plain words, with the metric's unit and the reader's number format.
// The node's reasons are fixed phrases (AnomalyReason.swift), and stored ones may come from an earlier release.

import { names } from "../live/names.js";
import { count, counted, duration, isolated, when } from "./format.js";
import { Measure } from "./measure.js";

const RATE_PREFIX = "rise per hour: ";
const DELETED = "; its readings are deleted";
const STATISTICS = /σ|score|confidence|anomal/;
/** @type {Record<string, number>} */
const MILLISECONDS = { ms: 1, s: 1000, min: 60000, h: 3600000, d: 86400000, days: 86400000 };

/** @type {Record<string, string>} Words for each `what`, used if the reason is unknown. */
const KINDS = {
  far: "far outside its usual range",
  level: "outside its usual range",
  contact: "in a state that it rarely has",
  stuck: "the value does not change",
  pattern: "in one state for longer than ever before",
  drift: "drifting away from its earlier values",
  together: "its values do not fit together as they usually do",
  silence: "no readings",
  limit: "outside its limit",
};

/** @typedef {(parts: string[], measure: Measure, alarm: Explained) => string} Wording */

/** @type {[RegExp, Wording][]} Reasons that say that the value is too high or too low. */
const LEVELS = [
  [/^\S+ σ (above|below) (?:what|its usual (?:level|(\d)))/, ([side, hour], measure) => measure.against(side, Boolean(hour))],
  [/^for a while now (above|below) (?:what|its usual (\d))/, ([side, hour], measure) => measure.against(side, Boolean(hour))],
  [/^outside (?:everything seen so far|its usual range): (\S+), never (above|below) (\S+) before/, ([value, side, edge], measure) => measure.beyond(Number(value), side, edge)],
  [/^(?:far outside and )?not back where it was/, (_, measure) => measure.offUsual() || measure.after("not back to normal yet")],
  [/^far outside of what this metric shows/, (_, measure) => measure.offUsual() || measure.after("far from what other devices report")],
  [/^unlike the values that its model|^\S+ is far from what .* expects/, (_, measure) => measure.offUsual() || measure.after("an unusual value")],
];

/** @type {[RegExp, Wording][]} */
const OTHERS = [
  [/^(\S+) is (above|below) the limit \S+ of (\S+)$/, ([value, side, bound], measure) => `${measure.of(value)}, ${side} the limit of ${measure.of(bound)}`],
  [/^(\S+) is not back within the limit \S+ of (.+) yet$/, ([value, bounds], measure) => `${measure.of(value)}, not yet safely within the limit of ${bounds.split(" to ").map((bound) => measure.of(bound)).join(" to ")}`],
  [/^a rare value: (\S+)$/, ([value], measure) => `shows ${measure.of(value)}, which it rarely does`],
  [/^(\S+) times as restless as usual$/, ([times]) => fluctuates(times)],
  [/^stuck at 0, the counter stands still$/, () => "the counter has stopped"],
  // The node measured these spans at the worst reading, and the state may have lasted since.
  [/^stuck at (\S+) for (.+)$/, ([value, span], measure) => `stuck at ${measure.of(value)} for at least ${spelled(span)}`],
  [/^(not )?above (\S+) for (.+), longer than ever before$/, ([not, value, span], measure) => `${not ? "at or below" : "above"} ${measure.of(value)} for at least ${spelled(span)}, longer than ever before`],
  [/^its last day was (\S+) (above|below) the days before$/, ([by, side], measure) => `drifting: ${measure.of(by)} ${measure.word(side)} over the last day than on the days before`],
  [/^not a number$/, () => "the device sent a value that is not a number"],
  [/^reported offline$/, (_, __, alarm) => `${silence(alarm)}; it is reported offline`],
  [/^nothing heard within/, (_, __, alarm) => `${silence(alarm)}; its last value has expired`],
  [/^nothing heard (?:for ([^:;]+)(?:: it usually reports every (.+))?|since)/, ([span, interval], _, alarm) => silence(alarm, span, interval)],
  [/^(\d+) devices (fell silent|became anomalous) together: (.*?)(?: and (\d+) more)?(?:; (\d+) of (\d+) are back, .*)?$/, group],
  [/^(.+) \S+ σ (above|below) its usual level$/, ([type, side], _, { device_id }) => `${metric(device_id, type)} stays ${new Measure({ device_id, type, reason: "" }).word(side)} than usual`],
  [/^(.+) and (.+) are both off their usual levels$/, (types, _, alarm) => `${pair(alarm, types)} are both away from their usual values`],
  [/^(.+) and (.+) disagree$/, (types, _, alarm) => `${pair(alarm, types)} do not move together as they usually do`],
  [/^(.+) (\S+) times as restless as usual$/, ([type, times], _, alarm) => `${metric(alarm.device_id, type)} ${fluctuates(times)}`],
];

/**
 * Says what is wrong: "18 °C warmer than usual: 24 °C, usually 3.5 to 6".
 * @param {Explained} alarm
 */
export function explain(alarm) {
  const { phrase, measure } = parsed(alarm);
  const ending = alarm.reason.endsWith(DELETED) ? "; its readings were deleted" : "";
  for (const [pattern, wording] of [...LEVELS, ...OTHERS]) {
    const parts = pattern.exec(phrase);
    if (parts) return wording(parts.slice(1), measure, alarm) + ending;
  }
  return unknown(alarm, phrase, measure) + ending;
}

/**
 * The short form, for a headline: "24 °C, usually 3.5 to 6". Where that would not show the fault, it is `explain`.
 * @param {Explained} alarm
 */
export function valueAndUsual(alarm) {
  const { phrase, measure } = parsed(alarm);
  return LEVELS.some(([pattern]) => pattern.test(phrase)) && measure.offUsual() ? measure.figures() : explain(alarm);
}

/** @param {string} id @param {MetricRow} row the newest reading of a metric */
export function explainRow(id, { type, value, reason, result, isSilent, time }) {
  if (isSilent) return `no readings since ${when(time)}`;
  if (result === "anomaly") return explain({ device_id: id, type, value, reason });
  return result === "normal" ? "normal" : result === "learning" ? "still learning" : "not checked";
}

/**
 * Separates a reason's phrase from what the node puts around it.
 * @param {Explained} alarm
 */
function parsed(alarm) {
  const isRate = alarm.reason.startsWith(RATE_PREFIX);
  const text = alarm.reason.slice(isRate ? RATE_PREFIX.length : 0).replace(DELETED, "").replace(/ \(\d+ readings?\)$/, "");
  const [phrase, ranges = ""] = text.split("; usually ");
  const written = [...ranges.matchAll(/(\S+) to (\S+)/g)].map(([, low, high]) => ({ low: Number(low), high: Number(high) }));
  return { phrase, measure: new Measure({ ...alarm, usual: alarm.usual?.length ? alarm.usual : written }, isRate) };
}

/**
 * Words for a reason that is missing, cut short, or from a newer node.
 * @param {Explained} alarm
 * @param {string} phrase
 * @param {Measure} measure
 */
function unknown(alarm, phrase, measure) {
  if (phrase && !STATISTICS.test(phrase)) return isolated(phrase);
  const what = alarm.what ?? (alarm.kind === "silence" ? "silence" : "level");
  if (alarm.device_id === "*") return `several devices ${what === "silence" ? "fell silent" : "showed unusual values"} together`;
  if (what === "far" || what === "level") return measure.offUsual() || measure.after(KINDS[what]);
  return KINDS[what] ?? "behaves unusually";
}

/** @param {string} span as the node writes it, such as "1 h 5 min" */
function spelled(span) {
  let total = 0;
  for (const [, amount, unit] of span.matchAll(/([\d.]+) (\w+)/g)) total += Number(amount) * (MILLISECONDS[unit] ?? 0);
  return duration(Math.round(total / 1000) * 1000);
}

/** @param {Explained} alarm @param {string} [span] @param {string} [interval] */
function silence({ start, end }, span, interval) {
  // The span in a stored reason dates from when the node noticed the silence, so the alarm's own times go first.
  let length = span ? ` for ${spelled(span)}` : "";
  if (start) length = end ? ` for ${duration(Date.parse(end) - Date.parse(start))}` : ` since ${when(Date.parse(start))}`;
  if (!interval) return `no readings${length}`;
  const rhythm = interval.endsWith(" ms") ? "at least once a second" : `every ${spelled(interval).replace(/^1 /, "")}`;
  return `no readings${length}; it usually reports ${rhythm}`;
}

/** @param {string[]} parts */
function group([devices, verb, ids, more, back, all]) {
  const some = ids.split(", ").map((id) => isolated(names.device(id))).join(", ") + (more ? ` and ${count(Number(more))} more` : "");
  const recovered = back ? `; ${count(Number(back))} of ${count(Number(all))} ${back === "1" ? "is" : "are"} back` : "";
  return `${counted(Number(devices), "device")} ${verb === "fell silent" ? verb : "showed unusual values"} together: ${some}${recovered}`;
}

/** @param {string} times */
function fluctuates(times) {
  return Number(times) >= 2 ? `fluctuates about ${count(Number(times))} times as much as usual` : "fluctuates more than usual";
}

/** @param {string} id @param {string} type */
const metric = (id, type) => isolated(names.metric(id, type));
/** @param {Explained} alarm @param {string[]} types */
const pair = (alarm, types) => types.map((type) => metric(alarm.device_id, type)).join(" and ");
