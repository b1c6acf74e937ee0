// Sends a file of past readings to the node.

import { json, query, request } from "../live/api.js";
import { t } from "../words/language.js";

/** `HTTPLimits.uploadBytesMax`. */
export const FILE_MEBIBYTES_MAX = 32;
const PREVIEW_MILLISECONDS = 300000;

/** The browser's time zone, unless it is the same as UTC all year. */
function localZone() {
  const isUTC = [0, 6].every((month) => new Date(new Date().getFullYear(), month).getTimezoneOffset() === 0);
  return isUTC ? "" : Intl.DateTimeFormat().resolvedOptions().timeZone;
}

/** @param {string} action @param {File} file @param {Record<string, string>} options */
const path = (action, file, options) => `/import${query({ action, name: file.name, local_zone: localZone(), ...options })}`;

/**
 * A browser refuses to send a file that has changed since it was chosen, and reports that like a node that is gone.
 * @param {File} file
 */
async function checkUnchanged(file) {
  await file.slice(0, 1).arrayBuffer().catch(() => Promise.reject(new Error(t("the file has changed or moved, so choose it again"))));
}

/** @param {File} file @param {Record<string, string>} options @returns {Promise<ImportPreview>} */
export async function preview(file, options) {
  await checkUnchanged(file);
  return json(path("preview", file, options), { method: "POST", file, timeout: PREVIEW_MILLISECONDS });
}

/**
 * Imports the file's readings, or deletes them.
 * @param {"import" | "undo"} action
 * @param {File} file
 * @param {Record<string, string>} options
 * @param {AbortSignal} signal stops it
 * @param {(progress: ImportProgress) => void} show
 * @returns {Promise<ImportProgress>} how it ended
 */
export async function run(action, file, options, signal, show) {
  await checkUnchanged(file);
  const { body } = await request(path(action, file, options), { method: "POST", file, signal });
  const reader = body?.pipeThrough(new TextDecoderStream()).getReader();
  /** @type {ImportProgress} */
  let last = { state: "running", readings: 0, done: 0, changed: 0 };
  for (let rest = ""; ; ) {
    const { value } = (await reader?.read().catch(() => null)) ?? {};
    if (value === undefined) break;
    const lines = (rest + value).split("\n");
    rest = lines.pop() ?? "";
    if (lines.length > 0) show((last = JSON.parse(lines[lines.length - 1])));
  }
  return ["done", "stopped"].includes(last.state) ? last : { ...last, state: "broken" };
}
