// The fields that say what a metric must show: some of its states, or values between bounds.

import { names } from "../live/names.js";
import { element, find, say } from "../parts/dom.js";
import { exact, isolated } from "../parts/format.js";
import { t } from "../words/language.js";
import { checks, field, input } from "./editor.js";
import { boundIn } from "./limits.js";

/** @typedef {{is?: string[], low?: number, high?: number}} Test */

export class TestFields {
  #states = checks(t("is in the state"), "while-is", [], []);
  #controls = ["while-low", "while-high"].map((name) => input(name, "", { size: "6" }));
  #bounds = this.#controls.map((control) => field("", control));
  element = element("div.test-fields", {}, this.#states.element, ...this.#bounds);
  #unit = "";

  /** @param {string} device @param {string} type @param {Test} saved */
  show(device, type, { is: chosen = [], low, high } = {}) {
    const states = [...new Set([...chosen, ...names.states(device, type).map((one) => one.state)])];
    const former = this.#states.element;
    this.#states = checks(t("is in the state"), "while-is", states.map((state) => [state, state]), chosen);
    former.replaceWith(this.#states.element);
    this.#states.element.hidden = states.length === 0;
    this.#unit = names.unit(device, type);
    const unit = this.#unit && ` (${isolated(this.#unit)})`;
    [t`is at least${unit}`, t`is at most${unit}`].forEach((label, index) => {
      this.#controls[index].value = exact([low, high][index] ?? "");
      say(find(this.#bounds[index], "span"), label);
      this.#bounds[index].hidden = states.length > 0 && low === undefined && high === undefined;
    });
  }

  /** @param {Fault} fault @param {string} lacking what to say if nothing is chosen @returns {Test} */
  read(fault, lacking) {
    const is = this.#states.read();
    const first = find(this.element, "input");
    const [low, high] = this.#controls.map((control) => {
      const value = boundIn(control, this.#unit);
      if (value === null && control.value.trim()) throw fault(control, t`type a number, such as ${exact(7.5)}`);
      return value ?? undefined;
    });
    const hasBounds = low !== undefined || high !== undefined;
    if (is.length > 0 && hasBounds) throw fault(first, t("choose either states or values"));
    if (is.length === 0 && !hasBounds) throw fault(first, lacking);
    if ((low ?? -Infinity) > (high ?? Infinity)) throw fault(this.#controls[1], t("type a number above the first"));
    return hasBounds ? { low, high } : { is };
  }
}
