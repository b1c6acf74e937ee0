// The form that sets, changes or removes a value limit. The chart shows its bounds while the user types.

import { names } from "../live/names.js";
import { element, say } from "../parts/dom.js";
import { counted, exact, isolated, parseNumber } from "../parts/format.js";
import { confirmed, tell } from "../parts/notice.js";
import { field, input, mistake, select } from "./editor.js";
import { delayText, hasWildcard, limitText, matchesPattern } from "./limits.js";

const DELAYS = ["0s", "1m", "5m", "10m", "30m", "1h", "4h"];
const PRIORITIES = ["low", "medium", "high"];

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

export class LimitForm {
  id;
  title;
  fields;
  remove;
  isOpen = true;
  #context;
  #limit;
  #unit;
  #part;
  #changed;
  /** The field that a click on the chart fills. */
  #picked;

  /** @param {DeviceContext} context @param {ValueLimit} limit @param {() => void} changed */
  constructor(context, limit, changed) {
    this.id = limit.id;
    this.title = `Limit of ${names.metric(context.id, limit.type)}`;
    this.#context = context;
    this.#limit = limit;
    this.#changed = changed;
    this.#unit = names.unit(context.id, limit.type);
    // The bounds are text fields, because a phone's decimal keypad may have no minus sign.
    const part = (this.#part = {
      high: input("high", exact(limit.high ?? ""), { size: "8" }),
      low: input("low", exact(limit.low ?? ""), { size: "8" }),
      delay: select("for", limit.for, [...new Set([...DELAYS, limit.for])].map((delay) => [delay, delayText(delay)])),
      priority: select("priority", limit.priority, PRIORITIES.map((priority) => [priority, priority])),
      devices: input("devices", limit.devices, { size: "14", autocapitalize: "off" }),
      hint: element("p.editor-hint"),
    });
    const unit = this.#unit ? ` (${isolated(this.#unit)})` : "";
    this.fields = [field(`Warn above${unit}`, part.high), field(`Warn below${unit}`, part.low), field("When", part.delay), field("Priority", part.priority), field("Devices", part.devices), part.hint];
    this.#picked = part.high;
    for (const control of [part.high, part.low]) {
      control.addEventListener("input", changed);
      control.addEventListener("focus", () => (this.#picked = control));
    }
    part.devices.addEventListener("input", () => this.#showReach());
    this.#showReach();
    this.remove = limit.low === null && limit.high === null ? undefined : () => this.#remove();
  }

  get bounds() {
    return { low: boundIn(this.#part.low, this.#unit), high: boundIn(this.#part.high, this.#unit) };
  }

  /** @param {number} value */
  pick(value) {
    this.#picked.value = exact(value);
    this.#picked.focus({ preventScroll: true });
    this.#changed();
  }

  /** @param {string} pattern */
  #reach(pattern) {
    const matching = [...this.#context.site.fleet.devices].filter((device) => device.metrics.has(this.#limit.type) && matchesPattern(pattern, device.id));
    return `This limit applies to every device that matches ${isolated(pattern)}: ${counted(matching.length, "active device")}.`;
  }

  #showReach() {
    const pattern = this.#part.devices.value;
    say(this.#part.hint, `Type a value or click on the chart. ${hasWildcard(pattern) ? this.#reach(pattern) : "For several devices, use * in the id."}`);
  }

  save = async () => {
    const part = this.#part;
    const { low, high } = this.bounds;
    for (const control of [part.high, part.low]) {
      if (control.value.trim() && boundIn(control, this.#unit) === null) throw mistake(control, `type a number, such as ${exact(7.5)}`);
    }
    if (low === null && high === null) throw mistake(part.high, "type a value to warn above or below");
    if (low !== null && high !== null && low >= high) throw mistake(part.low, "“Warn below” must be less than “Warn above”");
    if (!matchesPattern(part.devices.value, this.#context.id)) throw mistake(part.devices, `“Devices” must match this device's id, ${isolated(this.#context.id)}`);
    const limit = { ...this.#limit, low, high, for: part.delay.value, priority: part.priority.value, devices: part.devices.value };
    await this.#context.limits.put(limit);
    tell(`Saved: ${limitText(limit, this.#unit)}. It applies from the next reading.`);
  };

  async #remove() {
    const { devices } = this.#limit;
    if (hasWildcard(devices) && !(await confirmed("Remove this limit from all its devices?", this.#reach(devices), "Remove"))) return false;
    await this.#context.limits.remove(this.id);
    tell(`Removed: ${limitText(this.#limit, this.#unit)}.`);
    return true;
  }

  closed() {
    this.isOpen = false;
    this.#changed();
  }
}
