// The page's API requests, apart from the live feed. Error messages are written to be shown to the user.

import { quoted, t } from "../words/language.js";
import { isEdit, sendEdit } from "./edits.js";
import { readLongList } from "./long-list.js";
import { isAlarm, isEpisode, isMember, isMute, isNamed, isObject, isPoint, isReceiver, isRejected } from "./shapes.js";

const TIMEOUT_MILLISECONDS = 8000;
/** Timeout of slow requests. Training reads from the store and evaluates the new model. */
const TRAINING_MILLISECONDS = 120000;
const NAMES_MILLISECONDS = 30000;
const ERROR_MAX = 300;

/** @param {string} path @param {RequestOptions} options */
export function request(path, options = {}) {
  return isEdit(path, options.method) ? sendEdit(path, (address) => send(address, options)) : send(path, options);
}

/** @param {string} path @param {RequestOptions} options */
async function send(path, { method = "GET", body, csv, calendar, file, accept, tag, signal, timeout = TIMEOUT_MILLISECONDS }) {
  /** @type {Record<string, string>} */
  const headers = {};
  if (accept) headers.Accept = accept;
  if (body !== undefined) headers["Content-Type"] = "application/json";
  if (csv !== undefined) headers["Content-Type"] = "text/csv";
  if (calendar) headers["Content-Type"] = "text/calendar";
  if (file) headers["Content-Type"] = "application/octet-stream";
  if (tag) headers["If-None-Match"] = tag;
  let response;
  try {
    response = await fetch(path, {
      method,
      headers,
      body: body === undefined ? (csv ?? calendar ?? file) : JSON.stringify(body),
      cache: "no-store",
      signal: signal ?? /** @type {AbortSignalClass} */ (AbortSignal).timeout(timeout),
    });
  } catch (error) {
    throw new Error(error?.name === "TimeoutError" ? t("the node did not answer in time") : t("the node does not answer"));
  }
  if (!response.ok && response.status !== 304) throw await failure(response);
  return response;
}

/** The browser's key is no longer valid. After a reload the node serves its sign-in page instead. */
function signInAgain() {
  if (typeof document !== "undefined") location.reload();
}

/**
 * The error's `message` and the reasons of its `errors` are in the reader's language. Its `detail` is the node's English.
 * @param {Response} response
 */
async function failure(response) {
  let detail = "";
  let errors = [];
  try {
    const problem = await response.json();
    detail = String(problem.detail ?? problem.title ?? "");
    if (Array.isArray(problem.errors)) errors = problem.errors.map((/** @type {SheetError} */ item) => ({ ...item, reason: quoted(item.reason) }));
  } catch {
    // The body is not a problem document, so it probably came from a proxy.
  }
  if (response.status === 401) signInAgain();
  const worded = quoted(detail);
  const message = worded === detail ? detail.slice(0, ERROR_MAX) : worded;
  return Object.assign(new Error(message || t`the node answered ${response.status}`), { status: response.status, detail, errors });
}

/** @param {string} path @param {RequestOptions} [options] */
export async function json(path, options) {
  return parsed(await request(path, options));
}

/** @param {Response} response */
async function parsed(response) {
  try {
    return await response.json();
  } catch (error) {
    if (error instanceof SyntaxError) throw new Error(t("the node's answer is not to be understood"));
    throw error;
  }
}

/** @template Item @param {string} path @param {(value: unknown) => value is Item} isSound */
export async function list(path, isSound) {
  return (await search(path, isSound)).items;
}

/**
 * A list, and whether the node has left part of its records unsearched.
 * @template Item @param {string} path @param {(value: unknown) => value is Item} isSound
 */
export async function search(path, isSound) {
  const response = await request(path);
  const values = await parsed(response);
  if (!Array.isArray(values)) throw new Error(t("the node's answer is not to be understood"));
  return { items: values.filter(isSound), isCut: response.headers.has("X-Starling-Truncated") };
}

/** @param {Record<string, string | number | boolean | undefined>} parameters */
export function query(parameters) {
  const text = new URLSearchParams();
  for (const [name, value] of Object.entries(parameters)) {
    if (value !== undefined && value !== null && value !== "") text.set(name, String(value));
  }
  return text.size > 0 ? `?${text}` : "";
}

/** @param {string} name */
const isPlain = (name) => /^[\w~.-]+$/.test(name) && ![".", "..", "-"].includes(name);

/**
 * Returns the path of a named resource. Browsers resolve "." and ".." in a path and some proxies reject an escaped "/",
 * so such names go into the query.
 * @param {string} folder
 * @param {string} parameter
 * @param {string} name
 */
export function named(folder, parameter, name, action = "") {
  return isPlain(name) ? `${folder}/${name}${action}` : `${folder}/-${action}${query({ [parameter]: name })}`;
}
/** @param {string} type @param {string} [action] */
const model = (type, action) => named("/models", "type", type, action);

/** @param {number} [milliseconds] */
export const time = (milliseconds) => (milliseconds === undefined ? undefined : new Date(milliseconds).toISOString());
/** @param {unknown} model @returns {model is ModelVersion} */
const isModel = (model) => isObject(model) && typeof model.type === "string";
/** @param {unknown} row @returns {row is Decision} */
const isDecision = (row) => isObject(row);
/** @param {unknown} row @returns {row is StoredDevice & {device_id: string}} */
const isListed = (row) => isObject(row) && typeof row.device_id === "string";

/** @param {{scope?: string, ring?: boolean}} options @returns {Promise<ClusterView>} */
export async function cluster({ scope, ring } = {}) {
  const view = await json(`/cluster${query({ scope, ring })}`);
  if (typeof view?.node !== "string" || !Array.isArray(view.members)) throw new Error(t("the node's answer is not to be understood"));
  view.members = view.members.filter(isMember);
  if (!Array.isArray(view.partial)) view.partial = [];
  return view;
}

/**
 * Returns the stored points of a series. Times are in milliseconds.
 * @param {string} device
 * @param {string} type
 * @param {number} from
 * @param {number} to
 * @param {number} points
 * @returns {Promise<StoredPoint[]>}
 */
export async function history(device, type, from, to, points) {
  const answer = await json(`/history${query({ device_id: device, type, from: time(from), to: time(to), points })}`);
  return Array.isArray(answer?.points) ? answer.points.filter(isPoint) : [];
}

/** @param {{device?: string, type?: string, from?: number, to?: number, limit?: number}} options */
export function anomalies({ device, type, from, to, limit } = {}) {
  return list(`/anomalies${query({ device_id: device, type, from: time(from), to: time(to), limit })}`, isEpisode);
}

/**
 * Passes each named device to `take`.
 * @param {string} tag the ETag of the last answer
 * @param {(device: NamedDevice) => void} take
 * @returns {Promise<string | null>} the new ETag, or null if nothing changed
 */
export async function names(tag, take) {
  const response = await request("/names", { tag, timeout: NAMES_MILLISECONDS });
  if (response.status === 304) return null;
  await readLongList(new Uint8Array(await response.arrayBuffer()), (item) => isNamed(item) && take(item));
  return response.headers.get("ETag") ?? "";
}

/** @param {string} id @param {DevicePatch} body @param {Record<string, string>} dating since when the change holds, and why */
export function patchDevice(id, body, dating = {}) {
  return json(isPlain(id) ? `/devices/${id}${query(dating)}` : `/devices/-${query({ device_id: id, ...dating })}`, { method: "PATCH", body });
}

/** @param {string} id @param {string} type @param {MetricPatch} body @param {Record<string, string>} dating */
export function patchMetric(id, type, body, dating = {}) {
  const path = isPlain(id) && isPlain(type) ? `/devices/${id}/metrics/${type}${query(dating)}` : `/devices/-/metrics/-${query({ device_id: id, type, ...dating })}`;
  return json(path, { method: "PATCH", body });
}

/** Returns active and unacknowledged alarms, the most urgent first. */
export const alarms = () => list("/alarms", isAlarm);
/**
 * @param {Alarm} alarm
 * @param {string} act
 * @param {{for?: string, until?: string, note?: string, by?: string}} words `for` is the duration of a shelving
 * @returns {Promise<Alarm>}
 */
export const actOnAlarm = (alarm, act, words = {}) => json(`/alarms/${alarm.id}/${act}`, { method: "POST", body: { ...words, rev: alarm.rev } });
/** Returns the receivers, with their troubles in the reader's language. */
export const receivers = async () => (await list("/receivers", isReceiver)).map((one) => ({ ...one, last_error: quoted(one.last_error), warnings: one.warnings?.map(quoted) }));
/** Returns the mutes that are in force. */
export const mutes = () => list("/mutes", isMute);
/** @returns {Promise<Session>} */
export const session = () => json("/session");
export const signOut = () => request("/session", { method: "DELETE" });
/** @param {string} id @returns {Promise<StoredDevice>} */
export const device = (id) => json(named("/devices", "device_id", id));
/**
 * Returns the refused readings of one device, or of all if `device` is omitted.
 * @param {{device?: string, limit?: number}} options
 */
export const rejected = ({ device, limit } = {}) => list(`/rejected${query({ device_id: device, limit })}`, isRejected);
/** @param {number} limit */
export const audit = (limit) => list(`/audit${query({ limit })}`, isDecision);
/** @returns {Promise<Broker>} */
export const mqtt = () => json("/mqtt");
const LISTENING_MILLISECONDS = 60_000;
/** @returns {Promise<TopicSurvey>} */
export const listenToBroker = () => json("/mqtt/listen", { method: "POST", body: {}, timeout: LISTENING_MILLISECONDS + TIMEOUT_MILLISECONDS });
/** @returns {Promise<SystemView>} */
export async function system() {
  const view = await json("/system");
  if (!Array.isArray(view?.nodes)) throw new Error(t("the node's answer is not to be understood"));
  return view;
}
/** @param {number} limit */
export const retiredDevices = (limit) => list(`/devices${query({ state: "retired", limit })}`, isListed);
export const models = () => list("/models", isModel);
/** @param {string} type */
export async function modelVersions(type) {
  const { versions } = await json(model(type));
  return Array.isArray(versions) ? versions.filter(isModel) : [];
}
/** @param {string} type @returns {Promise<TrainingReport>} */
export const trainModel = (type) =>
  json(model(type, "/train"), { method: "POST", body: {}, timeout: TRAINING_MILLISECONDS });
/** @param {string} type @param {number} version @returns {Promise<ModelVersion>} */
export const activateModel = (type, version) =>
  json(model(type, "/activate"), { method: "POST", body: { version }, timeout: TRAINING_MILLISECONDS });
/** @param {string} type @returns {Promise<ModelVersion>} */
export const rollBackModel = (type) => json(model(type, "/rollback"), { method: "POST", body: {} });
