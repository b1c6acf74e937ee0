// Every edit of the plant is first a dry run. If it would leave something unguarded, the user decides.

import { count, isolated } from "../parts/format.js";
import { confirmed } from "../parts/notice.js";
import { t } from "../words/language.js";

/** The routes that RouteTable.swift marks as edits. All others refuse a dry run. */
const EDITS = [
  /^\/(names|mute|fallback|phone|broker|settings|modbus\/links)$/,
  /^\/(limits|work|places|changes|people|keys)(\/|$)/,
  /^\/receivers\/[^/]+$/,
  /^\/devices\/[^/]+(\/(metrics\/[^/]+|replace|retire))?$/,
];
const LOSSES_MAX = 8;

/**
 * A request that has `dry_run` or `accept_losses` already goes as it is.
 * @param {string} path
 */
export const isEdit = (path, method = "GET") => method !== "GET" && !/[?&](dry_run|accept_losses)=/.test(path) && EDITS.some((route) => route.test(path.split("?")[0]));

/** @param {string} path @param {(address: string) => Promise<Response>} send */
export async function sendEdit(path, send) {
  const start = path + (path.includes("?") ? "&" : "?");
  const trial = await send(`${start}dry_run=true`);
  const text = await trial.clone().text();
  const { loses, loses_total: total, loses_partial: isPartial, borrows = /** @type {string[]} */ ([]), needs_key: keyless = /** @type {string[]} */ ([]) } = text ? JSON.parse(text) : { loses: null, loses_total: 0, loses_partial: false };
  // A node of 0.3 names no losses. It knows a dry run only for a sheet, and has made any other edit by now.
  if (!Array.isArray(loses)) return path === "/names" ? send(path) : trial;
  if (loses.length + borrows.length + keyless.length === 0 && !isPartial) return send(path);
  // The words need the names, whose module needs this one.
  const { lossText } = await import("../changes/words.js");
  const lines = [...new Set(await Promise.all(loses.slice(0, LOSSES_MAX).map(lossText)))];
  if (total > LOSSES_MAX) lines.push(t`And ${count(total - LOSSES_MAX)} more.`);
  for (const id of borrows) lines.unshift(t`The sensor ${isolated(id)} no longer watches what it has measured so far.`);
  for (const id of keyless) lines.unshift(t`The key of the old sensor cannot send for ${isolated(id)}. An administrator must make a new key, or its readings are refused.`);
  if (isPartial) lines.push(t("Some devices could not be checked."));
  if (!(await confirmed(t("Alarms could be missed after this. Go on?"), lines.join("\n"), t("Go on")))) throw new Error(t("you have cancelled it"));
  // Nobody can consent to losses that the node could not list.
  return send(isPartial ? path : `${start}accept_losses=true`);
}
