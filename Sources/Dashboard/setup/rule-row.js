// One rule of a receiver as a row of fields. It keeps the rule's own text until a person changes a field.

import { hoursText } from "../device/clause-words.js";
import { VERBATIM, button, checks, field, input, mistake, select } from "../device/editor.js";
import { element, find, say } from "../parts/dom.js";
import { t } from "../words/language.js";
import { valueFields } from "./rule-values.js";
import { BULLETINS, DAYS, ruleOf, writtenRule } from "./rules.js";

/** @type {[string, Record<string, string>][]} */
const CHOICES = [
  [t("Which alarms"), { priority: t("Only these priorities"), place: t("Only these places"), type: t("Only these metrics"), device: t("Only these devices"), nothing: t("No alarms at all") }],
  [t("Reminders and escalation"), { repeat: t("Remind until seen"), unseen: t("Only if nobody has reacted") }],
  [t("Bulletins"), { "hand-over": t("Send the hand-over"), report: t("Send the log"), "daily-report": t("Send the log of yesterday"), digest: t("Send the digest"), "no-digest": t("Send no digest") }],
];
const WHENS = [["", t("Always")], ["night", t`At night, ${hoursText("night")}`], ["day", t`By day, ${hoursText("day")}`], ["chosen", t("On these days…")]];

export class RuleRow {
  element = element("li.rule");
  /** Empty while the fields lack something. */
  text;
  #site;
  #what = select("rule-what", "", []);
  #when = select("rule-when", "", WHENS);
  #days = checks(t("Days"), "rule-day", [], []);
  #times = ["rule-from", "rule-until"].map((name) => input(name, "", { type: "time" }));
  #timeFields = [field(t("From (optional)"), this.#times[0]), field(t("Until"), this.#times[1])];
  #chosen = element("div.rule-part");
  #slot = element("div.rule-part");
  /** @type {import("./rule-values.js").ValueFields | null} */
  #values = null;
  /** @type {HTMLInputElement | null} Stands in for all other fields, if they cannot show the rule. */
  #typed = null;

  /** @param {string} text @param {Site} site @param {{changed(): void, removed(row: RuleRow): void}} listener */
  constructor(text, site, listener) {
    this.text = text;
    this.#site = site;
    const rule = ruleOf(text);
    if (rule) this.#build(rule);
    else this.element.append(field(t("Typed rule"), (this.#typed = input("rule-text", text, VERBATIM))));
    const remove = button("remove-rule", "×", () => listener.removed(this));
    for (const name of ["title", "aria-label"]) remove.setAttribute(name, t("Remove the rule"));
    this.element.append(remove);
    this.element.addEventListener("input", (event) => {
      if (event.target === this.#what) this.#showValues();
      this.#showWhen();
      this.text = this.#typed?.value.trim() ?? (this.#fault() ? "" : writtenRule(this.#rule));
      listener.changed();
    });
  }

  /** @param {import("./rules.js").Rule} rule */
  #build({ when, days, times, what, values }) {
    for (const [label, group] of CHOICES) this.#what.append(element("optgroup", { label }, ...Object.entries(group).map(([value, text]) => element("option", { value, text }))));
    [this.#what.value, this.#when.value] = [what, when];
    this.#days = checks(t("Days"), "rule-day", DAYS.map((day) => [day, hoursText(day)]), days);
    times.forEach((time, index) => (this.#times[index].value = time));
    this.#chosen.append(this.#days.element, ...this.#timeFields);
    this.element.append(field(t("Rule"), this.#what), this.#slot, field(t("When"), this.#when), this.#chosen);
    this.#showValues(values);
    this.#showWhen();
  }

  /** @param {string[]} [values] */
  #showValues(values) {
    this.#values = valueFields(this.#what.value, this.#site, values);
    this.#slot.replaceChildren(this.#values?.element ?? "");
  }

  /** A bulletin has its own time, so only days can narrow it. */
  #showWhen() {
    const isBulletin = BULLETINS.includes(this.#what.value);
    say(this.#when.options[0], !isBulletin ? t("Always") : this.#what.value === "report" ? t("Every month") : t("Every day"));
    for (const option of this.#when.options) option.disabled = isBulletin && ["night", "day"].includes(option.value);
    if (this.#when.selectedOptions[0].disabled) this.#when.value = "";
    for (const one of this.#timeFields) one.hidden = isBulletin;
    this.#chosen.hidden = this.#when.value !== "chosen";
  }

  get #rule() {
    const times = this.#timeFields[0].hidden ? [] : this.#times.map(({ value }) => value).filter(Boolean);
    return { when: this.#when.value, days: this.#days.read(), times, what: this.#what.value, values: this.#values?.read() ?? [] };
  }

  /** @returns {[HTMLElement, string] | null} */
  #fault() {
    const { when, days, times, values } = this.#rule;
    if (this.#values && values.length === 0) return [find(this.#slot, "input, select"), t("complete this rule, or remove it")];
    if (when !== "chosen") return null;
    if (days.length === 0) return [find(this.#days.element, "input"), t("choose at least one day")];
    return times.length > 0 && new Set(times).size < 2 ? [this.#times[this.#times[0].value ? 1 : 0], t("give two different times, or none for the whole day")] : null;
  }

  /** Throws if the fields lack something. */
  check() {
    const fault = this.#typed || this.text ? null : this.#fault();
    if (fault) throw mistake(...fault);
  }
}
