// The folded part of a limit's form: when the limit applies, and what to do about its alarm.

import { names } from "../live/names.js";
import { element } from "../parts/dom.js";
import { isolated } from "../parts/format.js";
import { t } from "../words/language.js";
import { canRest, lengthText, lengths, secondsOf } from "./clause-words.js";
import { field, input, select } from "./editor.js";
import { HoursFields } from "./hours-fields.js";
import { deviceText, neighbours } from "./neighbours.js";
import { TestFields } from "./test-fields.js";

const SETTLINGS = ["5m", "10m", "20m", "30m", "1h", "2h"];
const RESTS = ["30m", "1h", "2h", "4h", "12h", "1d"];
const ADVICE_BYTES_MAX = 500;

export class ClauseFields {
  element;
  #context;
  #type;
  #limit;
  #part;
  #test = new TestFields();
  #rests;
  #hours;

  /** @param {DeviceContext} context @param {string} type the metric that the limit guards @param {ValueLimit} limit */
  constructor(context, type, limit) {
    this.#context = context;
    this.#type = type;
    this.#limit = limit;
    this.#hours = new HoursFields(context.id, limit.hours ?? "");
    const { device_id: other = "", type: metric = "", after = "", at_most: restMax = "" } = limit.while ?? {};
    const others = [...new Set([other, ...neighbours(context)])].filter(Boolean);
    const part = (this.#part = {
      metric: select("while-type", "", []),
      device: select("while-device", other, [["", t("same device")], ...others.map((id) => [id, deviceText(id)])]),
      after: select("while-after", after, [["", lengthText("0m")], ...lengths(SETTLINGS, after)]),
      restMax: select("while-at-most", restMax, [["", t("automatic")], ...lengths(RESTS, restMax), ["never", t("without an end")]]),
      advice: input("advice", limit.advice ?? "", { placeholder: t("Shown with the alarm and in its messages") }),
    });
    const restHint = t("The limit applies if that metric is unknown or silent. After the longest rest, settling included, it applies anyway. “Automatic” allows a defrost 2 hours, and anything else no end.");
    this.#rests = [field(t("Time to settle"), part.after), field(t("Longest rest"), part.restMax), element("p.editor-hint", { text: restHint })];
    this.element = element(
      "details.editor-more.limit-clauses",
      { open: canRest(limit) },
      element("summary", { text: t("Only at times, and what to do") }),
      element("div", {}, field(t("Only while…"), part.metric), field(t("Measured by"), part.device), this.#test.element, ...this.#rests),
      this.#hours.element,
      element("div", {}, field(t("What to do"), part.advice)),
    );
    part.device.addEventListener("change", () => this.#showMetrics(part.metric.value));
    part.metric.addEventListener("change", () => this.#showTest());
    this.#showMetrics(metric);
  }

  /** Whether the form, as it stands, has times at which the limit does not apply. */
  get canRest() {
    return Boolean(this.#part.metric.value || this.#hours.canRest);
  }

  get #device() {
    return this.#part.device.value || this.#context.id;
  }

  /** @param {string} chosen */
  #showMetrics(chosen) {
    const { device, metric } = this.#part;
    const sent = device.value ? [...(this.#context.site.fleet.get(device.value)?.metrics.keys() ?? [])].sort() : this.#context.types().filter((type) => type !== this.#type);
    // The limit's own choice stays on offer, also if its sensor has fallen silent.
    const saved = this.#limit.while && (this.#limit.while.device_id ?? "") === device.value ? [this.#limit.while.type] : [];
    const choices = [...new Set([...sent, ...saved])].map((type) => [type, names.metric(this.#device, type)]);
    metric.replaceChildren(...select("", chosen, [["", t("no condition")], ...choices]).options);
    metric.value = choices.some(([type]) => type === chosen) ? chosen : "";
    this.#showTest();
  }

  #showTest() {
    const type = this.#part.metric.value;
    const saved = this.#limit.while?.type === type ? this.#limit.while : undefined;
    this.#test.show(this.#device, type, saved);
    this.#test.element.hidden = !type;
    for (const one of this.#rests) one.hidden = !type;
  }

  /** @param {Fault} fault @returns {Pick<ValueLimit, "hours" | "while" | "advice">} */
  read(fault) {
    const { advice } = this.#part;
    if (new TextEncoder().encode(advice.value.trim()).length > ADVICE_BYTES_MAX) throw fault(advice, t("“What to do” is too long; keep it to a few sentences"));
    return { hours: this.#hours.read(fault), while: this.#circumstance(fault), advice: advice.value.trim() || undefined };
  }

  /** @param {Fault} fault @returns {Circumstance | undefined} */
  #circumstance(fault) {
    const part = this.#part;
    const type = part.metric.value;
    if (!type && part.device.value && part.device.value !== this.#limit.while?.device_id) throw fault(part.metric, t("choose a metric of that device"));
    if (!type) return undefined;
    const test = this.#test.read(fault, t`say what ${isolated(names.metric(this.#device, type))} must show for the limit to apply`);
    if (secondsOf(part.restMax.value) <= secondsOf(part.after.value)) throw fault(part.restMax, t("the longest rest must be longer than the time to settle"));
    return { device_id: part.device.value || undefined, type, ...test, after: part.after.value || undefined, at_most: part.restMax.value || undefined };
  }
}
