// A receiver's rules in its form, as rows of fields and as text. A change to either shows in the other.

import { VERBATIM, button, field } from "../device/editor.js";
import { element, find } from "../parts/dom.js";
import { t } from "../words/language.js";
import { RuleRow } from "./rule-row.js";
import { typedRules } from "./rules.js";

const NEW_RULE = "only high";

export class RuleFields {
  #list = element("ul");
  #adder = button("add-rule", t("New rule"), () => this.#add());
  #hint = element("span.quiet");
  /** @type {HTMLTextAreaElement} */
  #text = element("textarea.input", { name: "rules", rows: "4", dir: "auto", ...VERBATIM, on: { input: () => this.#show(typedRules(this.#text.value, this.#known)) } });
  #typing = element("details.editor-more", {}, element("summary", { text: t("Rules as text") }), field(t("One on each line, such as “night: only high” or “only place Barn”"), this.#text));
  element = element("div.rules", { role: "group", "aria-label": t("Rules") }, this.#list, element("div.tools", {}, this.#adder, this.#hint), this.#typing);
  /** @type {RuleRow[]} */
  #rows = [];
  /** @type {Set<string>} The rules that the node or the rows have written. */
  #known = new Set();
  #site;

  /** @param {Site} site @param {string[]} rules */
  constructor(site, rules) {
    this.#site = site;
    this.#show(rules);
    this.#write();
  }

  /** @param {string} text */
  #row(text) {
    return new RuleRow(text, this.#site, { changed: () => this.#write(), removed: (row) => this.#remove(row) });
  }

  /** @param {string[]} rules */
  #show(rules) {
    this.#rows = rules.map((text) => this.#row(text));
    this.#list.replaceChildren(...this.#rows.map((row) => row.element));
    this.#showHint();
  }

  #showHint() {
    this.#hint.textContent = this.#rows.length > 0 ? t("It hears of an alarm if all rules allow that. The plant's clock counts.") : t("Without rules, it hears of every alarm.");
  }

  #add() {
    const row = this.#row(NEW_RULE);
    this.#rows.push(row);
    this.#list.append(row.element);
    find(row.element, "select").focus();
    this.#write();
  }

  /** @param {RuleRow} row */
  #remove(row) {
    this.#rows = this.#rows.filter((one) => one !== row);
    row.element.remove();
    this.#adder.focus();
    this.#write();
  }

  get #texts() {
    return this.#rows.map(({ text }) => text).filter(Boolean);
  }

  #write() {
    this.#known = new Set(this.#texts);
    this.#text.value = this.#texts.join("\n");
    this.#showHint();
  }

  read() {
    for (const row of this.#rows) row.check();
    return this.#texts;
  }
}
