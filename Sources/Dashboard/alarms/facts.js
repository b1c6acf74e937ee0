// What the page derives from an alarm: its subject, its rank and the actions that fit it.

import { names } from "../live/names.js";
import { deviceAddress } from "../parts/address.js";
import { counted } from "../parts/format.js";

export const PRIORITIES = ["high", "medium", "low"];

/** @param {Alarm} alarm */
export const isGroup = (alarm) => alarm.cause === "fleet";
/** @param {Alarm} alarm */
export const isSilence = (alarm) => alarm.what === "silence";
/** @param {Alarm} alarm */
export const isOnMetric = (alarm) => !isSilence(alarm) && alarm.what !== "together";
/** @param {Alarm} alarm */
export const isUnseen = (alarm) => alarm.state === "open" || alarm.state === "unseen";
/** @param {Alarm} alarm */
export const isSetAside = (alarm) => alarm.state === "shelved" || alarm.state === "ended" || Boolean(alarm.accepted);
/** @param {Alarm} alarm */
export const isActive = (alarm) => alarm.end === null && !isSetAside(alarm);
/** @param {Alarm} alarm */
export const devicesOf = (alarm) => (isGroup(alarm) ? (alarm.members ?? []) : [alarm.device_id]);

/**
 * Alarms carry their own names, so they are readable before the names of a large fleet have loaded.
 * @param {Alarm} alarm
 */
export function subjectOf(alarm) {
  const { device_id: id, type } = alarm;
  return {
    device: isGroup(alarm) ? counted(alarm.devices, "device") : (alarm.device_name ?? names.device(id)),
    metric: isOnMetric(alarm) ? (alarm.type_name ?? names.metric(id, type)) : "",
    place: alarm.place ?? sharedPlace(devicesOf(alarm)),
    unit: alarm.unit ?? names.unit(id, type),
  };
}

/**
 * Returns the innermost place that contains all of the devices, or "".
 * @param {string[]} ids
 */
function sharedPlace(ids) {
  const [first = [""], ...others] = [...new Set(ids.map((id) => names.place(id)))].map((place) => place.split("/"));
  const end = first.findIndex((part, level) => others.some((other) => other[level] !== part));
  return (end < 0 ? first : first.slice(0, end)).join("/");
}

/** @param {Alarm} alarm */
export function linkOf(alarm) {
  if (!isGroup(alarm)) return deviceAddress(alarm.device_id, { type: isOnMetric(alarm) ? alarm.type : "" });
  return `#/?${new URLSearchParams(isSilence(alarm) ? { state: "silent" } : { state: "anomaly", type: alarm.type })}&show=devices`;
}

/**
 * Sorts active alarms before ended ones, then by priority, unseen before seen, and the longest first.
 * @param {Alarm[]} list
 */
export function byUrgency(list) {
  return list
    .map((alarm) => ({ alarm, over: Number(alarm.end !== null), rank: PRIORITIES.indexOf(alarm.priority), seen: Number(!isUnseen(alarm)), start: Date.parse(alarm.start) }))
    .sort((one, other) => one.over - other.over || one.rank - other.rank || one.seen - other.seen || one.start - other.start)
    .map(({ alarm }) => alarm);
}
