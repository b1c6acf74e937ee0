// The requests that the first page never makes: of one device, and of limits. Times are in milliseconds.

import { renewAdvice } from "../live/advice.js";
import { json, list, named, query, request, time } from "../live/api.js";
import { isAlarm, isObject } from "../live/shapes.js";
import { t } from "../words/language.js";

const EXPORT_MILLISECONDS = 120000;
const TRIAL_MILLISECONDS = 30000;
/** What the node says about a limit, besides the limit itself. */
const REMARKS = ["id", "metrics", "converted", "covers", "warning"];

/** @param {string} device @param {string} type @param {number} from @param {number} to */
const series = (device, type, from, to) => ({ device_id: device, type, from: time(from), to: time(to) });
/** @param {unknown} value */
const isBound = (value) => value === null || Number.isFinite(value);
/** @param {unknown} limit @returns {limit is ValueLimit} */
const isLimit = (limit) => isObject(limit) && [limit.id, limit.type, limit.devices, limit.for].every((text) => typeof text === "string") && isBound(limit.low) && isBound(limit.high);

export const limits = () => list("/limits", isLimit);
/** @param {string} device */
export async function limitsOf(device) {
  const found = await list(`/limits${query({ device_id: device })}`, isLimit);
  if (found.some((limit) => !limit.metrics)) throw new Error(t("a node of an older release has answered"));
  return found;
}
/**
 * Counts the devices that a limit would cover, out of all active ones or out of this one.
 * @param {ValueLimit} limit
 * @param {string} [device]
 * @returns {Promise<{devices: number, of: number} | null>} null if the node does not say
 */
export const coverage = ({ type, devices, place, kind, is }, device) => json(`/coverage${query({ type, devices, place: place ?? "", kind, is: is?.[0], device_id: device })}`).catch(() => null);
/**
 * A request replaces the whole limit, so it carries every member, also those that no form shows.
 * @param {ValueLimit} limit
 */
const bodyOf = (limit) => Object.fromEntries(Object.entries(limit).filter(([name, value]) => value !== null && value !== "" && !REMARKS.includes(name)));
/** @param {ValueLimit} limit @returns {Promise<ValueLimit>} */
export const putLimit = (limit) => json(`/limits/${limit.id}`, { method: "PUT", body: bodyOf(limit) }).finally(renewAdvice);
/** @param {ValueLimit} limit @returns {Promise<LimitTrialAnswer>} */
export const tryLimit = (limit) => json(`/coverage${query({ id: limit.id })}`, { method: "POST", body: bodyOf(limit), timeout: TRIAL_MILLISECONDS });
/** @param {string} id */
export async function deleteLimit(id) {
  await request(`/limits/${id}`, { method: "DELETE" }).catch((error) => {
    // Somebody else was faster.
    if (error.status !== 404) throw error;
  });
}

/**
 * Includes the fleet incidents that the device is part of.
 * @param {string} device
 */
export const alarmsOf = (device) => list(`/alarms${query({ device_id: device })}`, isAlarm);
/**
 * Returns the accepted alarms that can still be reopened.
 * @param {string} device
 */
export const acceptedOf = async (device) => (await list(`/alarms${query({ device_id: device, accepted: true })}`, isAlarm)).filter((alarm) => alarm.accepted);
/** @param {string} device @param {string} type empty for all metrics */
export const relearn = (device, type) => request(named("/devices", "device_id", device, "/relearn"), { method: "POST", body: type ? { type } : {} });

/**
 * @param {string} device @param {string} type @param {number} from @param {number} to
 * @returns {Promise<{ spans: UsualSpan[], learnsUntil: number }>} the time is NaN unless the series is new
 */
export async function usual(device, type, from, to) {
  const answer = await json(`/usual${query(series(device, type, from, to))}`);
  /** @type {any[]} */
  const ranges = Array.isArray(answer?.ranges) ? answer.ranges : [];
  const spans = ranges.map((one) => ({ from: Date.parse(one?.from), to: Date.parse(one?.to), low: one?.low, high: one?.high }));
  return { spans: spans.filter((one) => Object.values(one).every(Number.isFinite)), learnsUntil: Date.parse(answer?.learns_until) };
}

/**
 * Returns all readings of the range as CSV, with names.
 * @param {string} device
 * @param {string} type
 * @param {number} from
 * @param {number} to
 */
export async function readings(device, type, from, to) {
  const path = `/history${query({ ...series(device, type, from, to), names: true })}`;
  return (await request(path, { accept: "text/csv", timeout: EXPORT_MILLISECONDS })).blob();
}
