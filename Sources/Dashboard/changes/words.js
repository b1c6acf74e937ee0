// A change of the plant in plain words.

import { limitRule, scopeText } from "../device/limits.js";
import { names } from "../live/names.js";
import { count, exact, isolated, when } from "../parts/format.js";
import { t } from "../words/language.js";

/** @type {Record<string, string>} */
const FIELDS = {
  name: t("Name"), place: t("Place"), unit: t("Unit"), role: t("Role"), "role rule": t("Role"), valid: t("Valid range"), formula: t("Derived metric"),
  rule: t("Rules"), device: t("Devices"), topic: t("Topics"), receiver: t("Receiver"),
};
/** @type {Record<string, string>} */
const KINDS = { person: t("Person"), key: t("Key"), receiver: t("Receiver"), broker: t("Broker"), link: "Modbus", fallback: t("Fallback") };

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
  if (field !== "formula") return text;
  const [operation, scale, offset, ...operands] = text.split("\t");
  const term = operands.join(` ${OPERATIONS[operation]} `);
  return Number(scale) === 1 && Number(offset) === 0 ? term : `(${term}) × ${exact(Number(scale))} + ${exact(Number(offset))}`;
}

/** @param {PlantEdit<string>} edit */
function nameText({ subject, type, field = "", old, new: now }) {
  // The edit of the replacement itself says this better.
  if (["predecessor", "successor"].includes(field)) return "";
  const owner = [names.device(subject), ...(type ? [names.metric(subject, type)] : [])].map(isolated);
  return difference([...owner, FIELDS[field] ?? isolated(field.replace(/^label:/, ""))].join(" · "), valueText(field, old), valueText(field, now));
}

/** @param {PlantEdit<ValueLimit>} edit */
function limitText({ old, new: now }) {
  const [before, after] = [old, now].map((limit) => limit && scopeText(limit));
  const [was, is] = [old, now].map((limit) => {
    if (!limit) return "";
    const parts = [limitRule(limit, names.unit(limit.devices, limit.type)), limit.hysteresis !== null && t`hysteresis ${limit.hysteresis}`, old && now && before !== after && scopeText(limit)];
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
  if (kind === "fitting") return isOver ? t`The replacement of ${isolated(subject)} was taken back.` : t`${isolated(text("by"))} replaces ${isolated(subject)}.`;
  const title = `${KINDS[kind] ?? kind} ${isolated(text("name") || subject)}`;
  if (!old || !now) return now ? t`${title} was added.` : t`${title} was removed.`;
  const changed = Object.keys(FIELDS).filter((name) => String(old[name]) !== String(now[name]));
  return changed.map((name) => difference(`${title} · ${FIELDS[name]}`, valueText(name, old[name]?.join(", ")), valueText(name, now[name]?.join(", ")))).join("\n") || t`${title} was changed.`;
}

/** @param {PlantEdits} change @param {number} linesMax */
export function changeText({ moved, edits, edits_total: total }, linesMax) {
  if (moved) return difference(t("Place"), moved.from, moved.to);
  const lines = edits.slice(0, linesMax).map((edit) => (edit.kind === "name" ? nameText(edit) : edit.kind === "limit" ? limitText(edit) : settingText(edit)));
  return [...lines, total > lines.length && t`And ${count(total - lines.length)} more.`].filter(Boolean).join("\n") || t`${isolated(edits[0]?.subject ?? "")} was changed.`;
}
