// The form that sets, changes or removes a value limit. The chart shows its bounds while the user types.

import { names } from "../live/names.js";
import { reach } from "../live/reach.js";
import { hasSomePlaces } from "../live/session.js";
import { element, say } from "../parts/dom.js";
import { counted, exact, isolated } from "../parts/format.js";
import { confirmed, tell } from "../parts/notice.js";
import { quoted, t } from "../words/language.js";
import { ClauseFields } from "./clause-fields.js";
import { field, input, mistake, select } from "./editor.js";
import { scopesOf } from "./limit-scopes.js";
import { LimitTrial } from "./limit-trial.js";
import { boundIn, conversionOf, delayText, groupText, hasWildcard, limitText, ownType } from "./limits.js";
import { coverage } from "./requests.js";

const DELAYS = ["0s", "1m", "5m", "10m", "30m", "1h", "4h"];
const CONVERTED_DIGITS = 4;
const PRIORITIES = ["low", "medium", "high"];
/** The end of a receiver's rule that admits only some priorities, or none (AlertRule.swift). */
const PRIORITY_RULE = /(?:^|: )(?:nothing|only ((?:low|medium|high|[| ])+))$/;
const REPEAT_RULE = /(?:^|: )repeat \w+$/;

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
 * Says whether an alarm of this priority is repeated (docs/reference/delivery.md#reminders-and-escalation).
 * @param {string} priority
 */
function repeatText(priority) {
  const usual = priority === "high" ? t("With high priority, the alarm is repeated every 30 minutes until somebody has seen it.") : t`With ${t(priority)} priority, the alarm is not repeated. Choose high if it must not be missed.`;
  const rule = reach.receivers?.flatMap(({ rules = [] }) => rules).find((text) => REPEAT_RULE.test(text));
  return rule ? `${usual} ${t`A rule such as “${isolated(rule)}” changes that for its receivers.`}` : usual;
}

/** @param {number} value a converted one */
const rounded = (value) => Number(value.toPrecision(CONVERTED_DIGITS));

export class LimitForm {
  id;
  title;
  /** @type {HTMLElement[]} */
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
  #scopes;
  #clauses;
  #trial = new LimitTrial();
  #changed;
  /** The field that a click on the chart fills. */
  #picked;
  #reachRound = 0;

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
    this.#scopes = scopesOf(context.id, type, limit);
    this.#clauses = new ClauseFields(context, type, limit);
    // A person with some places cannot change a limit of the whole plant.
    const scope = hasSomePlaces() && hasWildcard(limit.devices) && !limit.place ? "one" : "same";
    // The bounds are text fields, because a phone's decimal keypad may have no minus sign.
    const part = (this.#part = {
      high: input("high", exact(limit.high ?? ""), { size: "8" }),
      low: input("low", exact(limit.low ?? ""), { size: "8" }),
      state: select("is", chosen, [["", t("none")], ...states.map((state) => [state, state.replaceAll("\n", t(" or "))])]),
      delay: select("for", limit.for, [...new Set([...DELAYS, limit.for])].map((delay) => [delay, delayText(delay)])),
      priority: select("priority", limit.priority, PRIORITIES.map((priority) => [priority, t(priority)])),
      scope: select("scope", scope, this.#scopes.map(({ value, text }) => [value, text])),
      devices: input("devices", limit.devices, { size: "14", autocapitalize: "off" }),
      hint: element("p.editor-hint"),
      repeat: element("p.editor-hint.editor-repeat", { role: "status" }),
      held: element("p.editor-hint.editor-held", { role: "status" }),
    });
    const unit = this.#unit ? ` (${isolated(this.#unit)})` : "";
    this.fields = [field(t`Warn above${unit}`, part.high), field(t`Warn below${unit}`, part.low), field(t("When"), part.delay), field(t("Priority"), part.priority), field(t("Applies to"), part.scope), field(t("Devices"), part.devices)];
    this.fields.push(part.repeat, this.#clauses.element, this.#trial.element, part.hint, part.held);
    if (states.length > 0) this.fields.unshift(field(t("Warn on the state"), part.state));
    if (this.#conversion) {
      // With other devices the same numbers could be in another unit.
      part.devices.readOnly = true;
      this.fields.push(element("p.editor-hint.setting-doubt", { text: t`This limit is written in the unit of another sensor${unit}. Starling converts it for this one.` }));
    }
    this.#picked = part.high;
    for (const control of [part.high, part.low]) control.addEventListener("focus", () => (this.#picked = control));
    for (const one of this.fields) for (const event of ["input", "change"]) one.addEventListener(event, () => this.#edited());
    part.scope.addEventListener("change", () => this.#showReach());
    part.devices.addEventListener("input", () => this.#showReach());
    this.#showReach();
    this.#try();
    const showPriority = () => {
      say(part.held, heldText(part.priority.value));
      say(part.repeat, repeatText(part.priority.value));
    };
    part.priority.addEventListener("change", showPriority);
    this.#stop = reach.onChange(() => (part.held.isConnected ? showPriority() : this.#stop()));
    showPriority();
    this.remove = limit.low === null && limit.high === null && !chosen ? undefined : () => this.#remove();
  }

  /** In the unit of the chart. */
  get bounds() {
    const [{ low, high }, conversion] = [this.#typed, this.#conversion];
    /** @param {number | null} value */
    const drawn = (value) => (value === null || !conversion ? value : rounded(value * conversion.scale + conversion.offset));
    return { low: drawn(low), high: drawn(high), canRest: this.#clauses.canRest };
  }

  get #typed() {
    return { low: boundIn(this.#part.low, this.#unit), high: boundIn(this.#part.high, this.#unit) };
  }

  /** @param {number} value */
  pick(value) {
    this.#picked.value = exact(this.#conversion ? rounded((value - this.#conversion.offset) / this.#conversion.scale) : value);
    this.#picked.focus({ preventScroll: true });
    this.#edited();
  }

  #edited() {
    this.#changed();
    this.#try();
  }

  #try() {
    try {
      this.#trial.show(this.#read((_, message) => new Error(message)));
    } catch {
      this.#trial.show(null);
    }
  }

  get #scope() {
    return this.#scopes[this.#part.scope.selectedIndex];
  }

  /** The limit with the devices that the form has chosen. It is a new one if that makes an exception. */
  get #scoped() {
    const { change, hasPattern } = this.#scope;
    return { ...this.#limit, ...change, ...(hasPattern && { devices: this.#part.devices.value }) };
  }

  /**
   * Says what a limit applies to besides this series, or returns "".
   * @param {ValueLimit} limit
   */
  async #reach(limit) {
    const { type, place, devices, kind } = limit;
    const metrics = type === ownType(this.#type) ? "" : t`every metric ${isolated(type)} of `;
    const where = place ? t` in ${isolated(place)}` : "";
    if (!hasWildcard(devices)) return metrics && t`This limit applies to ${metrics}this device.`;
    const covered = await coverage(limit);
    const active = covered ? counted(covered.devices, "active device") : "?";
    if (kind) return t`This limit applies to ${metrics}${groupText(limit)}${where}, also to future ones. Today: ${active}.`;
    return t`This limit applies to ${metrics}every device${where} that matches ${isolated(devices)}: ${active}.`;
  }

  async #showReach() {
    const [round, limit, { hasPattern }] = [++this.#reachRound, this.#scoped, this.#scope];
    this.#part.devices.parentElement?.toggleAttribute("hidden", !hasPattern);
    const others = (await this.#reach(limit)) || (hasPattern && t("For several devices, use * in the id."));
    const exception = limit.id !== this.id ? t("This makes an exception. The others keep their limit.") : limit.instead_of && t("This is an exception. Removing it brings the shared limit back.");
    if (round === this.#reachRound) say(this.#part.hint, t`Type a value or click on the chart. ${[others, exception].filter(Boolean).join(" ")}`);
  }

  /** @param {Fault} fault @returns {ValueLimit} */
  #read(fault) {
    const part = this.#part;
    const { low, high } = this.#typed;
    for (const control of [part.high, part.low]) {
      if (control.value.trim() && boundIn(control, this.#unit) === null) throw fault(control, t`type a number, such as ${exact(7.5)}`);
    }
    const is = part.state.value ? part.state.value.split("\n") : undefined;
    if (is && (low !== null || high !== null)) throw fault(part.state, t("a limit has either a state or values; add a second limit"));
    if (!is && low === null && high === null) throw fault(part.high, t("type a value to warn above or below"));
    if (low !== null && high !== null && low >= high) throw fault(part.low, t("“Warn below” must be less than “Warn above”"));
    const limit = { ...this.#scoped, ...this.#clauses.read(fault), low, high, is, for: part.delay.value, priority: part.priority.value };
    if (!limit.devices) throw fault(part.devices, t`“Devices” must match this device's id, ${isolated(this.#context.id)}`);
    if (!this.#conversion || limit.id === this.id) return limit;
    // An exception names this sensor, and so is written in its unit.
    const { bounds } = this;
    return { ...limit, low: bounds.low, high: bounds.high, hysteresis: limit.hysteresis && rounded(limit.hysteresis * Math.abs(this.#conversion.scale)) };
  }

  save = async () => {
    const { id, limits } = this.#context;
    const limit = this.#read(mistake);
    const covered = this.#scope.hasPattern && limit.devices !== this.#limit.devices ? await coverage(limit, id) : null;
    if (covered && covered.devices < covered.of) throw mistake(this.#part.devices, t`“Devices” must match this device's id, ${isolated(id)}`);
    const stored = await limits.put(limit);
    const { warning, covers } = stored;
    const unit = limit.id === this.id ? this.#unit : names.unit(id, this.#type);
    const saved = t`Saved: ${limitText({ ...limit, while: stored.while }, unit, this.#type, id)}.`;
    // The form has told of the conversion, which is the only warning of a limit that covers something.
    if (warning && !(this.#conversion && covers)) tell(t`${saved} Warning: ${quoted(warning)}`, "bad");
    else tell(this.#clauses.canRest ? saved : t`${saved} It applies from the next reading.`);
  };

  async #remove() {
    const { id, limits } = this.#context;
    const { devices, instead_of: original } = this.#limit;
    const others = await this.#reach(this.#limit);
    if (others && !(await confirmed(t`Remove this limit from all its ${hasWildcard(devices) ? t("devices") : t("metrics")}?`, others, t("Remove")))) return false;
    await limits.remove(this.id);
    const removed = t`Removed: ${limitText(this.#limit, this.#unit, this.#type, id)}.`;
    tell(limits.of(this.#type).some((one) => one.id === original) ? t`${removed} The shared limit applies again.` : removed);
    return true;
  }

  closed() {
    this.isOpen = false;
    this.#stop();
    this.#trial.show(null);
    this.#changed();
  }
}
