// Type guards that validate a node's responses before the page uses them.

/** @param {unknown} text */
const isTime = (text) => Number.isFinite(Date.parse(String(text)));
/** @param {unknown} value @returns {value is Record<string, unknown>} */
export const isObject = (value) => value !== null && typeof value === "object";

/** @param {unknown} metric @returns {metric is LatestMetric} */
export function isMetric(metric) {
  return isObject(metric) && typeof metric.type === "string" && typeof metric.value === "number";
}

/** @param {unknown} device @returns {device is LatestDevice} */
export function isDevice(device) {
  return isObject(device) && typeof device.device_id === "string" && Array.isArray(device.metrics);
}

/** @param {unknown} reading @returns {reading is LiveReading} */
export function isReading(reading) {
  return isObject(reading) && isMetric(reading) && typeof reading.device_id === "string";
}

/** @param {unknown} episode @returns {episode is Episode} */
export function isEpisode(episode) {
  if (!isObject(episode)) return false;
  const isTold = ["id", "kind", "device_id", "type", "reason", "start"].every((name) => typeof episode[name] === "string");
  return isTold && isTime(episode.start) && (episode.end === null || isTime(episode.end));
}

/** @param {unknown} alarm @returns {alarm is Alarm} */
export function isAlarm(alarm) {
  if (!isObject(alarm)) return false;
  const isTold = ["id", "state", "priority", "device_id", "type", "reason", "start"].every((name) => typeof alarm[name] === "string");
  return isTold && isTime(alarm.start) && Number.isSafeInteger(alarm.rev);
}

/** @param {unknown} device @returns {device is NamedDevice} */
export function isNamed(device) {
  return isObject(device) && typeof device.device_id === "string";
}

/** @param {unknown} point @returns {point is StoredPoint} */
export function isPoint(point) {
  return isObject(point) && isTime(point.timestamp) && Number.isFinite(point.value);
}

/** @param {unknown} member @returns {member is Member} */
export function isMember(member) {
  return isObject(member) && typeof member.name === "string" && typeof member.status === "string";
}

/** @param {unknown} receiver @returns {receiver is Receiver} */
export function isReceiver(receiver) {
  return isObject(receiver) && typeof receiver.name === "string" && typeof receiver.state === "string";
}

/** @param {unknown} mute @returns {mute is Mute} */
export function isMute(mute) {
  return isObject(mute) && (mute.until === null || isTime(mute.until));
}

/** @param {unknown} row @returns {row is Rejected} */
export function isRejected(row) {
  return isObject(row) && isTime(row.last) && Number.isFinite(row.readings) && typeof row.reason === "string";
}
