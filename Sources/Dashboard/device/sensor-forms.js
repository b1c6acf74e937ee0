// The forms that replace a sensor and that derive a metric.

import { json, named } from "../live/api.js";
import { names } from "../live/names.js";
import { deviceAddress } from "../parts/address.js";
import { element } from "../parts/dom.js";
import { exact, isolated, number, parseNumber } from "../parts/format.js";
import { tell } from "../parts/notice.js";
import { t } from "../words/language.js";
import { VERBATIM, field, input, mistake, select, suggestions } from "./editor.js";
import { neighbours } from "./neighbours.js";
import { OperandFields, partsOf } from "./operand-fields.js";

const SUGGESTED_MAX = 200;
const MATCHED_MAX = 64;
/** @type {Record<string, string>} */
const SIGNS = { difference: "−", sum: "+", ratio: "÷" };

/** @param {string} id @param {Site} site @param {string[]} types @param {string} planned the new sensor of a planned replacement @param {() => unknown} saved */
export function replaceForm(id, site, types, planned, saved) {
  const next = input("by", names.heir(id) === id ? planned : names.heir(id), { required: "", ...VERBATIM });
  const note = input("note", "", { size: "30", maxlength: "1000" });
  const at = input("at", "", { type: "datetime-local" });
  const sent = types.filter((type) => !names.formula(id, type)).slice(0, MATCHED_MAX);
  const matches = sent.map((type, index) => input(`metric-${index}`, "", { placeholder: type, ...VERBATIM }));
  const pairs = element("div", {}, ...sent.map((type, index) => field(t`${isolated(names.metric(id, type))} is now sent as`, matches[index])));
  const offers = element("span");
  const offer = () => offers.replaceChildren(...matches.map((match) => suggestions(match, [...(site.fleet.get(next.value.trim())?.metrics.keys() ?? [])].slice(0, SUGGESTED_MAX))));
  next.addEventListener("change", offer);
  offer();
  const make = element("details.editor-more", {}, element("summary", { text: t("The new sensor has other names for its metrics") }), pairs, offers);
  const unnamed = [...site.fleet.devices].map((device) => device.id).filter((other) => other !== id && names.device(other) === other);
  const text = t("The new sensor takes over the name, place, limits and history of this one, and learns anew what is usual. This one stays watched until the new one reports.");
  return {
    title: t("Replace the sensor"),
    word: t("Replace"),
    fields: [field(t("Id of the new sensor"), next), suggestions(next, unnamed.slice(0, SUGGESTED_MAX)), field(next.value ? t("Fitted at, if the time was wrong") : t("Fitted at, if not now"), at), field(t("Note"), note), make, element("p.editor-hint", { text })],
    async save() {
      const by = next.value.trim();
      const metrics = Object.fromEntries(sent.map((type, index) => [type, matches[index].value.trim()]).filter(([, to]) => to));
      await json(named("/devices", "device_id", id, "/replace"), { method: "POST", body: { by, note: note.value.trim(), metrics, at: at.value ? new Date(at.value).toISOString() : null } });
      await names.refresh();
      if (names.heir(id) === id) return void (await saved());
      tell(t`${isolated(by)} replaces ${isolated(id)}. You can undo that under “Changes”.`);
      location.hash = deviceAddress(by);
    },
  };
}

/** @param {string} id the device of the formula @param {FormulaTerm} term */
function termText(id, term) {
  const { device_id: owner = id, type } = partsOf(term);
  const metric = isolated(names.metric(owner, type));
  return owner === id ? metric : t`${metric} of ${isolated(names.distinct(owner))}`;
}

/** @param {string} id @param {Formula} formula */
export function formulaText(id, { operation, of, scale, offset }) {
  const inner = of.map((term) => termText(id, term)).join(` ${SIGNS[operation]} `) + (operation === "day_use" ? `: ${t("use since midnight")}` : "");
  const scaled = scale === 1 ? inner : `${of.length > 1 ? `(${inner})` : inner} × ${number(scale)}`;
  return offset === 0 ? scaled : `${scaled} ${offset < 0 ? "−" : "+"} ${number(Math.abs(offset))}`;
}

/** @param {HTMLInputElement} control */
function numberIn(control) {
  const value = parseNumber(control.value);
  if (Number.isNaN(value)) throw mistake(control, t`type a number, such as ${exact(7.5)}`);
  return value;
}

/** @param {DeviceContext} context @param {string} own the derived metric to change, if it exists */
export function formulaForm(context, own = "") {
  const { id } = context;
  const sent = context.types().filter((type) => !names.formula(id, type)).sort();
  const old = names.formula(id, own) ?? { operation: "difference", of: sent.slice(0, 2), scale: 1, offset: 0 };
  const name = input("type", own, { required: "", ...(own && { readonly: "" }) });
  const others = neighbours(context);
  const first = new OperandFields(context, others, { name: "first", label: t("First metric"), term: old.of[0] ?? "" });
  const second = new OperandFields(context, others, { name: "second", label: t("Second metric"), term: old.of[1] ?? "", isOptional: true });
  const operation = select("operation", old.operation, [["difference", t("minus")], ["sum", t("plus")], ["ratio", t("divided by")], ["day_use", t("use since midnight")]]);
  const fitOperands = () => {
    // A day's use is that of one meter of this device.
    const isUse = operation.value === "day_use";
    for (const control of [first.device, second.device, second.metric]) control.disabled = isUse;
    if (!isUse) return;
    first.device.value = second.device.value = "";
    first.show(first.metric.value);
    second.show("");
  };
  operation.addEventListener("change", fitOperands);
  fitOperands();
  const [scale, offset] = [input("scale", exact(old.scale), { size: "6" }), input("offset", exact(old.offset), { size: "6" })];
  const unit = input("unit", names.unit(id, own), { size: "6", autocapitalize: "off" });
  const text = t("It is computed from the next readings on, and is then judged, limited and charted like any other metric.");
  return {
    title: t("Derived metric"),
    fields: [field(t("Name"), name), first.element, field(t("Operation"), operation), second.element, field(t("Times"), scale), field(t("Plus"), offset), field(t("Unit"), unit), element("p.editor-hint", { text })],
    async save() {
      const [one, other] = [first.read(), second.read()];
      if (JSON.stringify(one) === JSON.stringify(other)) throw mistake(second.metric, t("choose two different metrics"));
      // A sum of more than two comes from the API, and keeps its further operands.
      const of = other ? [one, other, ...(operation.value === "sum" ? old.of.slice(2) : [])] : [one];
      const formula = { operation: other || second.metric.disabled ? operation.value : "sum", of, scale: numberIn(scale), offset: numberIn(offset) };
      await names.setMetric(id, name.value.trim(), { formula, unit: unit.value.trim() || null });
      tell(t`${isolated(name.value.trim())} appears with the device's next reading.`);
    },
    remove: own ? () => names.setMetric(id, own, { formula: null }) : undefined,
  };
}
