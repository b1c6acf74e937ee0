// One operand in the form of a derived metric: a metric of this device, or of another.

import { names } from "../live/names.js";
import { element } from "../parts/dom.js";
import { t } from "../words/language.js";
import { field, mistake, select } from "./editor.js";
import { deviceText } from "./neighbours.js";

/** @param {FormulaTerm} term @returns {{device_id?: string, type: string}} */
export const partsOf = (term) => (typeof term === "string" ? { type: term } : term);

export class OperandFields {
  element;
  metric;
  device;
  #context;
  #saved;
  #isOptional;

  /**
   * @param {DeviceContext} context
   * @param {string[]} others the devices on offer
   * @param {{name: string, label: string, term: FormulaTerm, isOptional?: boolean}} operand
   */
  constructor(context, others, { name, label, term, isOptional = false }) {
    const { device_id: other = "", type } = partsOf(term);
    const devices = [...new Set([other, ...others])].filter(Boolean);
    this.#context = context;
    this.#saved = { other, type };
    this.#isOptional = isOptional;
    this.metric = select(name, "", []);
    this.device = select(`${name}-device`, other, [["", t("same device")], ...devices.map((id) => [id, deviceText(id)])]);
    this.element = element("div.operand", { role: "group", "aria-label": label }, field(label, this.metric), devices.length > 0 ? field(t("Measured by"), this.device) : null);
    this.device.addEventListener("change", () => this.show(this.metric.value));
    this.show(type);
  }

  /** @param {string} chosen gives way to the first metric if the device has no such one */
  show(chosen) {
    const [{ id, site }, other] = [this.#context, this.device.value];
    const types = other ? [...(site.fleet.get(other)?.metrics.keys() ?? [])] : this.#context.types();
    // The formula's own choice stays on offer, also if its sensor has fallen silent.
    const saved = this.#saved.other === other && this.#saved.type ? [this.#saved.type] : [];
    const sent = [...new Set([...types, ...saved])].filter((type) => !names.formula(other || id, type)).sort();
    const choices = [...(this.#isOptional && !other ? [["", t("nothing")]] : []), ...sent.map((type) => [type, names.metric(other || id, type)])];
    this.metric.replaceChildren(...select("", chosen, choices).options);
    this.metric.selectedIndex = Math.max(0, choices.findIndex(([type]) => type === chosen));
  }

  /** @returns {FormulaTerm} empty for nothing */
  read() {
    const [other, type] = [this.device.value, this.metric.value];
    if (other && !type) throw mistake(this.metric, t("choose a metric of that device"));
    return other ? { device_id: other, type } : type;
  }
}
