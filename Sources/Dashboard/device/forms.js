// The forms that name a device or a metric, and those that relearn, retire and delete a device.

import { named, request } from "../live/api.js";
import { names } from "../live/names.js";
import { kindSuggestions } from "../naming/kinds.js";
import { element } from "../parts/dom.js";
import { exact, isolated, parseNumber } from "../parts/format.js";
import { confirmed, tell } from "../parts/notice.js";
import { t } from "../words/language.js";
import { datingFields } from "./dating.js";
import { VERBATIM, button, field, input, mistake, select, suggestions } from "./editor.js";
import { relearn } from "./requests.js";

/** The node deletes readings for up to 30 s before it answers. */
const DELETING_MILLISECONDS = 45000;

const UNITS = ["°C", "°F", "%", "bar", "hPa", "l", "l/min", "m³", "m³/h", "kg", "V", "A", "kW", "kWh", "rpm", "mm/s", "ppm"];
const HOLDINGS = [["", t("as learned")], ["change", t("until it changes")], ...["15m", "1h", "6h", "1d", "7d"].map((span) => [span, span])];
const MEASURES = [["", t("as learned")], ["total", t("a meter's total")], ["interval", t("the use in each interval")], ["per_hour", t("use per hour, such as kW")]];
const ROLES = [["watched", t("watched")], ["stored", t("only stored, with limits")], ["dropped", t("dropped, not stored")]];

/**
 * Returns only the edited fields, so that a colleague's change to another one stays.
 * @param {HTMLInputElement[]} controls
 */
const patchOf = (controls) => Object.fromEntries(controls.filter((one) => one.value !== one.defaultValue).map((one) => [one.name, one.value.trim() || null]));

/** @param {Map<string, string>} before @param {HTMLInputElement[][]} rows the fields for each label's key and value */
function labelsPatch(before, rows) {
  /** @type {Map<string, string>} */
  const after = new Map();
  for (const row of rows) {
    const [key, value] = row.map((control) => control.value.trim());
    if (!key && !value) continue;
    if (!key || !value) throw mistake(row[key ? 1 : 0], t("fill in both label and value, or empty both to remove the label"));
    if (after.has(key)) throw mistake(row[0], t`use the label ${isolated(key)} only once`);
    after.set(key, value);
  }
  const changed = [...before.keys(), ...after.keys()].filter((key) => before.get(key) !== after.get(key));
  return Object.fromEntries(changed.map((key) => [key, after.get(key) ?? null]));
}

/** @param {string} id @param {(kind: string) => unknown} gotKind called after saving, if the kind has changed */
export function deviceForm(id, gotKind) {
  const name = input("name", names.device(id) === id ? "" : names.device(id), { placeholder: id });
  const place = input("place", names.place(id));
  const kind = input("kind", names.kind(id), { size: "14", autocapitalize: "off", placeholder: t`such as ${t("freezer")}` });
  const labels = new Map(Object.entries(names.labels(id)));
  /** @type {HTMLInputElement[][]} */
  const rows = [];
  const labelRow = ([key, value] = ["", ""]) => {
    const row = [input("label", key, { size: "9" }), input("label-value", value, { size: "9" })];
    rows.push(row);
    return element("div.editor-pair", {}, field(t("Label"), row[0]), field(t("Value"), row[1]));
  };
  const more = button("add-label", t("Add label"), () => {
    more.before(labelRow());
    rows[rows.length - 1][0].focus();
  });
  const hint = element("p.editor-hint", { text: t("A slash puts one place inside another: Hall 1/Line 2. Empty a field to remove it.") });
  const dating = datingFields();
  return {
    title: t("Name, place and labels"),
    fields: [field(t("Name"), name), field(t("Place"), place), suggestions(place, names.places()), field(t("Kind"), kind), suggestions(kind, kindSuggestions()), ...[...labels].map(labelRow), more, hint, dating.element],
    async save() {
      await names.setDevice(id, { ...patchOf([name, place, kind]), labels: labelsPatch(labels, rows) }, dating.read());
      if (kind.value !== kind.defaultValue) gotKind(kind.value.trim());
    },
  };
}

/** @param {HTMLInputElement[]} bounds the fields for the lowest and the highest valid value @returns {MetricPatch} */
function validPatch(bounds) {
  if (bounds.every((one) => one.value === one.defaultValue)) return {};
  const [low, high] = bounds.map((control) => {
    const value = control.value.trim() ? parseNumber(control.value.trim()) : undefined;
    if (Number.isNaN(value)) throw mistake(control, t`type a number, such as ${exact(7.5)}`);
    return value;
  });
  if ((low ?? -Infinity) >= (high ?? Infinity)) throw mistake(bounds[1], t("type a number above the first"));
  return { valid: low === undefined && high === undefined ? null : { low, high } };
}

/** @param {string} id @param {string} type */
export function metricForm(id, type) {
  const name = input("name", names.metric(id, type) === type ? "" : names.metric(id, type), { placeholder: type });
  const unit = input("unit", names.unit(id, type), { size: "8", autocapitalize: "off" });
  const before = names.role(id, type) || "watched";
  const role = select("role", before, ROLES);
  const valid = names.valid(id, type);
  const bounds = [input("valid-low", exact(valid.low ?? ""), { size: "6" }), input("valid-high", exact(valid.high ?? ""), { size: "6" })];
  const range = [field(t("Valid from"), bounds[0]), field(t("Valid up to"), bounds[1])];
  const hint = element("p.editor-hint", { text: t("A value outside the valid range counts as a sensor error, and raises an alarm only if it lasts. For an alarm level, add a limit.") });
  const [holding, measure] = [names.setting(id, type, "holds_for"), names.setting(id, type, "measures")];
  const holds = select("holds_for", holding, HOLDINGS.some(([text]) => text === holding) ? HOLDINGS : [...HOLDINGS, [holding, holding]]);
  const measures = select("measures", measure, MEASURES);
  const coursePatch = () => ({ ...(holds.value !== holding && { holds_for: holds.value || null }), ...(measures.value !== measure && { measures: measures.value || null }) });
  const dating = datingFields();
  return {
    title: t`Name, unit and role of ${type}`,
    fields: [field(t("Name"), name), field(t("Unit"), unit), suggestions(unit, UNITS), field(t("Role"), role), ...range, field(t("A value holds"), holds), field(t("It measures"), measures), hint, dating.element],
    save: () => names.setMetric(id, type, { ...patchOf([name, unit]), ...(role.value !== before && { role: role.value }), ...validPatch(bounds), ...coursePatch() }, dating.read()),
  };
}

/** @param {string} id @param {string[]} types */
export function relearnForm(id, types) {
  const metric = select("type", "", [["", t("all metrics")], ...types.map((type) => [type, names.metric(id, type)])]);
  const text = t("Use this after a new sensor, a repair or a move. Learning takes at least a day; until then only limits, silence and gross changes raise alarms. Readings stay. There is no undo.");
  return {
    title: t("Relearn"),
    word: t("Forget and relearn"),
    fields: [field(t("Forget what is usual for"), metric), element("p.editor-hint", { text })],
    async save() {
      await relearn(id, metric.value);
      tell(t`${isolated(metric.value ? names.metric(id, metric.value) : names.device(id))} is learned again from its next reading.`);
    },
  };
}

/** @param {string} id @returns {Promise<boolean>} whether it is retired now */
export async function retire(id) {
  const text = t("It leaves the dashboard, and its alarms end. Its readings, name and limits stay, and it comes back with its next reading.");
  if (!(await confirmed(t`Retire ${isolated(names.device(id))}?`, text, t("Retire")))) return false;
  try {
    await request(named("/devices", "device_id", id, "/retire"), { method: "POST", body: {} });
    tell(t`${isolated(names.device(id))} is retired, and leaves the dashboard within a minute or two. The System page lists it.`);
    return true;
  } catch (error) {
    tell(t`Not done: ${error.message}.`, "bad");
    return false;
  }
}

/** @param {string} id */
export function deleteForm(id) {
  const typed = input("confirm", "", { size: "18", ...VERBATIM });
  const text = t("Its readings and alarms are deleted for good. A device that sends again comes back as a new one. To keep the readings of a silent one, retire it instead.");
  return {
    title: t("Delete the device"),
    word: t("Delete for good"),
    fields: [field(t`To delete it, type ${isolated(id)}`, typed), element("p.editor-hint", { text })],
    async save() {
      if (typed.value.trim() !== id.trim()) throw mistake(typed, t("that is not the device's id"));
      await request(named("/devices", "device_id", id), { method: "DELETE", timeout: DELETING_MILLISECONDS });
      location.replace("#/");
      location.reload();
    },
  };
}
