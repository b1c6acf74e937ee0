// "What else changed?": the series that moved most around an alarm's start, in order of time, on one time axis.

import { Sparkline } from "../charts/sparkline.js";
import { history, query, request } from "../live/api.js";
import { names } from "../live/names.js";
import { deviceAddress } from "../parts/address.js";
import { element } from "../parts/dom.js";
import { count, duration, when } from "../parts/format.js";
import { answerOf } from "../parts/notice.js";
import { t } from "../words/language.js";
import { isGroup, isSystem, sinceOf, subjectOf } from "./facts.js";

const SHOWN_MAX = 8;
const POINTS = 200;
const SEARCH_MILLISECONDS = 60000;
/** Moves that are nearer to the alarm's start than this are said to come with it. */
const SAME_MILLISECONDS = 1000;

/** @param {Alarm} alarm */
export async function showRelated(alarm) {
  const body = element("div.related-body", { "aria-live": "polite" }, element("p", { text: t("Looking …") }));
  const title = element("h2", { id: "ask-title" }, element("bdi", { text: subjectOf(alarm).device }), t(": what else changed?"));
  const close = element("form.buttons", { method: "dialog" }, element("button.button", { text: t("Close"), autofocus: true }));
  const closed = answerOf(element("dialog.ask.related", { "aria-labelledby": "ask-title" }, title, body, close));
  try {
    body.replaceChildren(...(await found(alarm)));
  } catch (error) {
    body.replaceChildren(element("p", { text: t`This cannot be shown: ${error.message}.` }));
  }
  await closed;
}

/** @param {Alarm} alarm */
async function found(alarm) {
  const response = await request(`/alarms/${alarm.id}/related${query({ limit: SHOWN_MAX })}`, { timeout: SEARCH_MILLISECONDS });
  /** @type {RelatedSeries[]} */
  const moved = await response.json();
  const searched = response.headers.get("X-Starling-Truncated");
  const cut = searched ? t` Only the first ${count(Number(searched))} series were searched.` : "";
  if (moved.length === 0) return [element("p", { text: t`Nothing else of this device, its peers or its place moved around that time.${cut}` })];
  const [from, to, start] = [moved[0].from, moved[0].to, sinceOf(alarm)].map(Date.parse);
  const rows = moved.map((one) => ({ ...one, at: Date.parse(one.moved_at), isAlarm: false, words: `${offset(Date.parse(one.moved_at) - start)}: ${change(one)}` }));
  if (!isGroup(alarm) && !isSystem(alarm)) rows.push({ ...rows[0], device_id: alarm.device_id, type: alarm.type, at: start, isAlarm: true, words: t`the alarm, ${when(start)}` });
  rows.sort((one, other) => one.at - other.at || Number(other.isAlarm) - Number(one.isAlarm));
  const list = element("ol.related-rows", {}, ...(await Promise.all(rows.map((row) => rowOf(row, row.isAlarm ? alarm.priority : "none", from, to)))));
  list.style.setProperty("--start", `${(100 * (start - from)) / (to - from)}%`);
  const axis = element("div.related-axis", {}, element("span", { text: when(from) }), element("span", { text: when(to) }));
  return [element("p", { text: t`The series that moved most, the earliest first. The dotted line is the alarm's start.${cut}` }), list, axis];
}

/** @param {number} milliseconds */
function offset(milliseconds) {
  if (Math.abs(milliseconds) < SAME_MILLISECONDS) return t("with it");
  return milliseconds < 0 ? t`${duration(-milliseconds)} before` : t`${duration(milliseconds)} after`;
}

/** @param {RelatedSeries} one */
const change = ({ device_id, type, before, after }) => t`from ${names.value(device_id, type, before)} to ${names.value(device_id, type, after)}`;

/** @param {{device_id: string, type: string, words: string}} row @param {string} priority @param {number} from @param {number} to */
async function rowOf({ device_id, type, words }, priority, from, to) {
  const points = await history(device_id, type, from, to, POINTS);
  const line = new Sparkline();
  line.draw(points.map(({ value }) => value), priority, points.map(({ timestamp }) => Date.parse(timestamp)), [from, to]);
  const link = element("a", { href: deviceAddress(device_id, { type }) }, element("bdi", { text: names.device(device_id) }), ", ", element("bdi", { text: names.metric(device_id, type) }));
  return element("li", {}, element("div.related-words", {}, link, element("span.quiet", { text: words })), element("div.related-chart", {}, line.element));
}
