// A change of the plant, and what it leaves unguarded, in plain words.

import { hoursText } from "../device/clause-words.js";
import { heldFor, limitRule, scopeText } from "../device/limits.js";
import { limitsOf } from "../device/requests.js";
import { names } from "../live/names.js";
import { calendarDay, count, exact, isolated, when } from "../parts/format.js";
import { holidayOf, holidayText, yearly } from "../places/holidays.js";
import { SETTING_TITLES } from "../setup/setting-titles.js";
import { LANGUAGES, t } from "../words/language.js";
import { fittingText, heirIn } from "./fittings.js";
import { rotaText } from "./rota.js";
import { serviceText, workTexts } from "./upkeep.js";

const ALL_HOURS = "00:00-24:00";
/** @type {Record<string, string>} */
const FIELDS = {
  name: t("Name"), place: t("Place"), kind: t("Kind"), unit: t("Unit"), role: t("Role"), "role rule": t("Role"), valid: t("Valid range"), formula: t("Derived metric"),
  "holds for": t("A value holds"), measures: t("It measures"), rule: t("Rules"), device: t("Devices"), topic: t("Topics"), person: t("Belongs to"),
  calibrated: t("Last calibrated"), "calibration due": t("Next calibration due"), service: t("Service"), serviced: t("Last service"),
};
/** @type {Record<string, string>} */
const KINDS = { person: t("Person"), key: t("Key"), receiver: t("Receiver"), broker: t("Broker"), link: "Modbus" };

/** @param {string} what @param {string | null | undefined} old @param {string | null | undefined} now */
function difference(what, old, now) {
  if (!now) return old ? t`${what}: “${isolated(old)}” was removed.` : "";
  return old && old !== now ? t`${what}: “${isolated(old)}” became “${isolated(now)}”.` : t`${what}: set to “${isolated(now)}”.`;
}

/** @type {Record<string, string>} */
const OPERATIONS = { difference: t("minus"), sum: t("plus"), ratio: t("divided by") };

/** @param {string} field @param {string | null} [text] as the node stores it */
function valueText(field, text) {
  if (!text) return "";
  if (field.startsWith("role")) return t(text);
  if (field === "valid") return text.split(" to ").map((end) => (end.endsWith("inf") ? "…" : exact(Number(end)))).join(t(" to "));
  if (field.startsWith("calibrat")) return calendarDay(text);
  if (field === "service") return serviceText(text);
  if (field === "serviced") return when(Date.parse(text));
  if (field !== "formula") return text;
  const [operation, scale, offset, ...terms] = text.split("\t");
  const operands = terms.map((stored) => stored.split("\n")).map(([first, type]) => (type ? t`${isolated(names.metric(first, type))} of ${isolated(names.distinct(first))}` : first));
  const term = operation === "day_use" ? `${operands[0]}: ${t("use since midnight")}` : operands.join(` ${OPERATIONS[operation]} `);
  return Number(scale) === 1 && Number(offset) === 0 ? term : `(${term}) × ${exact(Number(scale))} + ${exact(Number(offset))}`;
}

/** @param {PlantEdit<string>} edit */
function nameText({ subject, type, field = "", old, new: now }) {
  // The edit of the replacement itself says this better.
  if (["predecessor", "successor"].includes(field)) return "";
  const owner = (type ? [names.device(subject), field === "name" ? type : names.metric(subject, type)] : [field === "name" ? subject : names.device(subject)]).map(isolated);
  return difference([...owner, FIELDS[field] ?? isolated(field.replace(/^label:/, ""))].join(" · "), valueText(field, old), valueText(field, now));
}

/** @param {PlantEdit<ValueLimit>} edit */
function limitText({ old, new: now }) {
  const [before, after] = [old, now].map((limit) => limit && scopeText(limit));
  const [was, is] = [old, now].map((limit) => {
    if (!limit) return "";
    const parts = [limitRule(limit, names.unit(limit.devices, limit.type)), limit.hysteresis !== null && t`hysteresis ${limit.hysteresis}`, old && now && before !== after && scopeText(limit)];
    parts.push(Boolean(limit.instead_of) && t("an exception to a shared limit"), Boolean(limit.advice) && old?.advice !== now?.advice && t`What to do: ${isolated(limit.advice ?? "")}`);
    return parts.filter(Boolean).join(" · ");
  });
  return difference(t`Limit of ${after ?? before}`, was, is);
}

/** @param {PlantEdit<Record<string, string[] | undefined>>} edit */
function settingText({ kind, subject, type, old, new: now }) {
  /** @param {string} name */
  const text = (name) => (now ?? old)?.[name]?.[0] ?? "";
  const [from, until] = ["from", "until"].map((name) => text(name) && when(Date.parse(text(name))));
  const isOver = !now || text("withdrawn") !== "";
  if (kind === "work") {
    const where = isolated(text("place") || names.device(text("device_id")));
    return isOver ? t`${where}: the planned work was ended.` : `${where}: ${t`Planned work from ${from} until ${until}`}.`;
  }
  if (kind === "mute") {
    const what = [subject ? names.device(subject) : t("all devices"), ...(type ? [type] : [])].map(isolated).join(" · ");
    return isOver ? t`${what}: no longer muted.` : until ? t`${what}: muted until ${until}.` : t`${what}: muted without an end.`;
  }
  if (kind === "fallback") return difference(t("Fallback"), old?.receiver?.[0], now?.receiver?.[0]);
  const title = `${KINDS[kind] ?? kind} ${isolated(text("name") || subject)}`;
  const owned = text("person") ? t`${title} of ${isolated(text("person"))}` : title;
  if (!old || !now) return now ? t`${owned} was added.` : t`${owned} was removed.`;
  const changed = Object.keys(FIELDS).filter((name) => String(old[name]) !== String(now[name]));
  return changed.map((name) => difference(`${title} · ${FIELDS[name]}`, valueText(name, old[name]?.join(", ")), valueText(name, now[name]?.join(", ")))).join("\n") || t`${title} was changed.`;
}

/** @param {PlantEdit<Record<string, string[] | undefined>>} edit */
function calendarText({ old, new: now }) {
  const place = isolated((now ?? old)?.place?.[0] ?? "");
  const [was, is] = [old, now].map((calendar) => hoursText(calendar?.open?.[0] ?? ""));
  /** @param {string[]} some @param {string[]} others */
  const without = (some = [], others = []) => yearly(some.filter((text) => !others.includes(text)).map(holidayOf)).map(holidayText);
  return [
    was === is ? "" : difference(`${place} · ${t("Opening hours")}`, was, is),
    ...without(now?.holiday, old?.holiday).map((days) => t`${place}: the holiday ${days} was added.`),
    ...without(old?.holiday, now?.holiday).map((days) => t`${place}: the holiday ${days} was removed.`),
    ...workTexts(place, old, now),
  ].filter(Boolean).join("\n") || t`${`${place} · ${t("Calendar")}`} was changed.`;
}

/** @param {PlantEdit<{text?: string[]}>} edit a secret has no text */
function nodeSettingText({ subject, old, new: now }) {
  const title = SETTING_TITLES[subject] ?? subject;
  const [was, is] = [old, now].map((one) => one?.text?.[0]).map((text = "") => (subject === "language" && LANGUAGES[text]) || text);
  return difference(title, was, is) || (!now ? t`${title} was removed.` : old ? t`${title} was changed.` : t`${title} was added.`);
}

/** @type {Record<string, (edit: PlantEdit<any>) => string>} */
const WORDERS = { name: nameText, limit: limitText, fitting: fittingText, calendar: calendarText, rota: rotaText, setting: nodeSettingText };

/** @param {PlantEdits} change @param {number} linesMax */
export function changeText({ moved, edits, edits_total: total }, linesMax) {
  if (moved) return difference(t("Place"), moved.from, moved.to);
  // A new sensor always gets the names of the old one. The list only says which of its own they overwrite.
  const heirs = new Set(edits.map(heirIn));
  const told = edits.filter((edit) => edit.kind !== "name" || !heirs.has(edit.subject) || (edit.old && edit.new));
  const lines = told.flatMap((edit) => (WORDERS[edit.kind] ?? settingText)(edit).split("\n")).filter(Boolean);
  const more = total - edits.length + Math.max(0, lines.length - linesMax);
  return [...lines.slice(0, linesMax), more > 0 && t`And ${count(more)} more.`].filter(Boolean).join("\n") || t`${isolated(edits[0]?.subject ?? "")} was changed.`;
}

/** @param {LostWatch} loss */
export async function lossText({ device_id, device_name, type, what, limit = "", receiver, hours = [] }) {
  const series = t`${isolated(names.metric(device_id, type))} of ${isolated(device_name ?? device_id)}`;
  if (what === "no_silence") return t`From now on, ${series} can stop for days without an alarm.`;
  const during = hours.length === 0 || hours[0] === ALL_HOURS ? "" : ` (${hours.join(", ")})`;
  if (what !== "nobody") {
    const known = (await limitsOf(device_id).catch(() => [])).find(({ id }) => id === limit);
    const rule = known ? limitRule(heldFor(known, type), names.unit(device_id, type), device_id) : isolated(limit);
    return during ? t`${series} loses the limit “${rule}” in these hours${hoursText(during)}.` : t`${series} loses the limit “${rule}”.`;
  }
  return receiver ? t`${isolated(receiver)} no longer hears of ${series}${during}.` : t`Nobody hears of ${series} any more${during}.`;
}
