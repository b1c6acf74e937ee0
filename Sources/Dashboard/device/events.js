// Decides where an alarm or an episode belongs on the device's page.

import { isDue } from "../alarms/facts.js";

/** The detector of a whole device. The node files its findings under whichever metric arrived last. */
const DEVICE_MODEL = "device-watch@";

/**
 * Whether a finding is that the device's metrics disagree.
 * @param {{type: string, what?: string, model?: string}} finding
 */
export const isTogether = ({ what, model }) => what === "together" || String(model).startsWith(DEVICE_MODEL);

/**
 * Whether the reading itself is unusual, and not just the one that carries a finding on its device.
 * @param {MetricRow} row
 */
export const isUnusual = (row) => row.result === "anomaly" && !isTogether(row);

/** @param {Alarm | Episode} event */
export const isSilence = (event) => event.what === "silence" || ("kind" in event && event.kind === "silence");

/**
 * Returns the metric that an event is about, or "" for the whole device.
 * @param {Alarm | Episode} event
 */
export const metricOf = (event) => (isTogether(event) || isDue(event) || (isSilence(event) && !event.finding?.of_series) ? "" : event.type);

/** @param {Alarm | Episode} event @returns {[number, number]} */
export const timesOf = ({ start, end }) => [Date.parse(start), end === null ? Infinity : Date.parse(end)];

/**
 * Whether the alarm already tells of the episode.
 * @param {Alarm} alarm
 * @param {Episode} episode
 */
export function covers(alarm, episode) {
  if (episode.alarm_id === alarm.id) return true;
  const [[start, end], [from, to]] = [timesOf(alarm), timesOf(episode)];
  return isDue(alarm) === isDue(episode) && isSilence(alarm) === isSilence(episode) && metricOf(alarm) === metricOf(episode) && from <= end && to >= start;
}
