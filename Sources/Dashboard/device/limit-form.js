// The form that sets, changes or removes a value limit. The chart shows its bounds while the user types.

import { names } from "../live/names.js";
import { reach } from "../live/reach.js";
import { element, say } from "../parts/dom.js";
import { counted, exact, isolated, parseNumber } from "../parts/format.js";
import { confirmed, tell } from "../parts/notice.js";
import { t } from "../words/language.js";
import { field, input, mistake, select } from "./editor.js";
import { conversionOf, delayText, hasWildcard, limitText, ownType } from "./limits.js";
import { coverage } from "./requests.js";

const DELAYS = ["0s", "1m", "5m", "10m", "30m", "1h", "4h"];
const CONVERTED_DIGITS = 4;
const PRIORITIES = ["low", "medium", "high"];
/** The end of a receiver's rule that admits only some priorities, or none (AlertRule.swift). */
const PRIORITY_RULE = /(?:^|: )(?:nothing|only ((?:low|medium|high|[| ])+))$/;

/**
 * Says what can keep an alarm of this priority from the receivers, or returns "".
 * @param {string} priority
 */
function heldText(priority) {
  if (reach.receivers?.length === 0) return t("No phone will ring, because no receiver is set up. An administrator adds one on the Set-up page.");
  /** @type {Map<string, Set<string>>} */
  const holding = new Map();
  for (const { name, rules = [] } of reach.receivers ?? []) {
    for (const rule of rules) {
      const found = PRIORITY_RULE.exec(rule);
      if (found && !found[1]?.includes(priority)) holding.set(rule, (holding.get(rule) ?? new Set()).add(isolated(name)));
    }
  }
  return [...holding].map(([rule, receivers]) => t`The rule “${isolated(rule)}” can hold back a ${t(priority)} alarm from ${[...receivers].join(", ")}.`).join(" ");
}

/**
 * @param {HTMLInputElement} control
 * @param {string} unit may follow the number
 * @returns {number | null} null if the field is empty or not a number
 */
function boundIn(control, unit) {
  const text = control.value.trim();
  const value = parseNumber(/^\D/.test(unit) && text.endsWith(unit) ? text.slice(0, -unit.length) : text);
  return Number.isNaN(value) ? null : value;
}

/** @param {number} value a converted one */
const rounded = (value) => Number(value.toPrecision(CONVERTED_DIGITS));

export class LimitForm {
  id;
  title;
  fields;
  remove;
  isOpen = true;
  #context;
  #type;
  #limit;
  #stop;
  /** The unit in which the limit is written. The chart has another if there is a conversion. */
  #unit;
  #conversion;
  #part;
  #changed;
  /** The field that a click on the chart fills. */
  #picked;

  /**
   * @param {DeviceContext} context
   * @param {string} type the metric whose panel shows the form; the limit's own may be a pattern or a family
   * @param {ValueLimit} limit
   * @param {() => void} changed
   */
  constructor(context, type, limit, changed) {
    this.id = limit.id;
    this.title = t`Limit of ${names.metric(context.id, type)}`;
    this.#context = context;
    this.#type = type;
    this.#limit = limit;
    this.#changed = changed;
    this.#conversion = conversionOf(limit, type);
    this.#unit = this.#conversion ? (this.#conversion.written_unit ?? "") : names.unit(context.id, type);
    const chosen = (limit.is ?? []).join("\n");
    const states = [...new Set([chosen, ...names.states(context.id, type).map((one) => one.state)])].filter(Boolean);
    // The bounds are text fields, because a phone's decimal keypad may have no minus sign.
    const part = (this.#part = {
      high: input("high", exact(limit.high ?? ""), { size: "8" }),
      low: input("low", exact(limit.low ?? ""), { size: "8" }),
      state: select("is", chosen, [["", t("none")], ...states.map((state) => [state, state.replaceAll("\n", t(" or "))])]),
      delay: select("for", limit.for, [...new Set([...DELAYS, limit.for])].map((delay) => [delay, delayText(delay)])),
      priority: select("priority", limit.priority, PRIORITIES.map((priority) => [priority, t(priority)])),
      devices: input("devices", limit.devices, { size: "14", autocapitalize: "off" }),
      hint: element("p.editor-hint"),
      held: element("p.editor-hint.editor-held", { role: "status" }),
    });
    const unit = this.#unit ? ` (${isolated(this.#unit)})` : "";
    this.fields = [field(t`Warn above${unit}`, part.high), field(t`Warn below${unit}`, part.low), field(t("When"), part.delay), field(t("Priority"), part.priority), field(t("Devices"), part.devices), part.hint, part.held];
    if (states.length > 0) this.fields.unshift(field(t("Warn on the state"), part.state));
    if (this.#conversion) {
      // With other devices the same numbers could be in another unit.
      part.devices.readOnly = true;
      this.fields.push(element("p.editor-hint.setting-doubt", { text: t`This limit is written in the unit of another sensor${unit}. Starling converts it for this one.` }));
    }
    this.#picked = part.high;
    for (const control of [part.high, part.low]) {
      control.addEventListener("input", changed);
      control.addEventListener("focus", () => (this.#picked = control));
    }
    part.devices.addEventListener("input", () => this.#showReach());
    this.#showReach();
    const showHeld = () => (part.held.isConnected ? say(part.held, heldText(part.priority.value)) : this.#stop());
    part.priority.addEventListener("change", showHeld);
    this.#stop = reach.onChange(showHeld);
    say(part.held, heldText(limit.priority));
    this.remove = limit.low === null && limit.high === null && !chosen ? undefined : () => this.#remove();
  }

  /** In the unit of the chart. */
  get bounds() {
    const [{ low, high }, conversion] = [this.#typed, this.#conversion];
    /** @param {number | null} value */
    const drawn = (value) => (value === null || !conversion ? value : rounded(value * conversion.scale + conversion.offset));
    return { low: drawn(low), high: drawn(high) };
  }

  get #typed() {
    return { low: boundIn(this.#part.low, this.#unit), high: boundIn(this.#part.high, this.#unit) };
  }

  /** @param {number} value */
  pick(value) {
    this.#picked.value = exact(this.#conversion ? rounded((value - this.#conversion.offset) / this.#conversion.scale) : value);
    this.#picked.focus({ preventScroll: true });
    this.#changed();
  }

  /**
   * Says what the limit applies to besides this series, or returns "".
   * @param {string} pattern
   */
  async #reach(pattern) {
    const { type, place } = this.#limit;
    const metrics = type === ownType(this.#type) ? "" : t`every metric ${isolated(type)} of `;
    const where = place ? t` in ${isolated(place)}` : "";
    if (!hasWildcard(pattern)) return metrics && t`This limit applies to ${metrics}this device.`;
    const covered = await coverage({ ...this.#limit, devices: pattern });
    return t`This limit applies to ${metrics}every device${where} that matches ${isolated(pattern)}: ${covered ? counted(covered.devices, "active device") : "?"}.`;
  }

  async #showReach() {
    const pattern = this.#part.devices.value;
    const others = await this.#reach(pattern);
    if (pattern !== this.#part.devices.value) return;
    say(this.#part.hint, t`Type a value or click on the chart. ${others || t("For several devices, use * in the id.")}`);
  }

  save = async () => {
    const part = this.#part;
    const { low, high } = this.#typed;
    for (const control of [part.high, part.low]) {
      if (control.value.trim() && boundIn(control, this.#unit) === null) throw mistake(control, t`type a number, such as ${exact(7.5)}`);
    }
    const is = part.state.value ? part.state.value.split("\n") : undefined;
    if (is && (low !== null || high !== null)) throw mistake(part.state, t("a limit has either a state or values; add a second limit"));
    if (!is && low === null && high === null) throw mistake(part.high, t("type a value to warn above or below"));
    if (low !== null && high !== null && low >= high) throw mistake(part.low, t("“Warn below” must be less than “Warn above”"));
    const limit = { ...this.#limit, low, high, is, for: part.delay.value, priority: part.priority.value, devices: part.devices.value };
    const covered = limit.devices === this.#limit.devices ? null : await coverage(limit, this.#context.id);
    if (!limit.devices || (covered && covered.devices < covered.of)) throw mistake(part.devices, t`“Devices” must match this device's id, ${isolated(this.#context.id)}`);
    const { warning, covers } = await this.#context.limits.put(limit);
    const saved = t`Saved: ${limitText(limit, this.#unit, this.#type)}.`;
    // The form has told of the conversion, which is the only warning of a limit that covers something.
    if (warning && !(this.#conversion && covers)) tell(t`${saved} Warning: ${warning}`, "bad");
    else tell(t`${saved} It applies from the next reading.`);
  };

  async #remove() {
    const { devices } = this.#limit;
    const others = await this.#reach(devices);
    if (others && !(await confirmed(t`Remove this limit from all its ${hasWildcard(devices) ? t("devices") : t("metrics")}?`, others, t("Remove")))) return false;
    await this.#context.limits.remove(this.id);
    tell(t`Removed: ${limitText(this.#limit, this.#unit, this.#type)}.`);
    return true;
  }

  closed() {
    this.isOpen = false;
    this.#stop();
    this.#changed();
  }
}
