// The form that answers what a file leaves open. Its fields are the options of `starling import`.

import { VERBATIM, field, input, select, suggestions } from "../device/editor.js";
import { element, focusedElement } from "../parts/dom.js";
import { t } from "../words/language.js";

const FOUND = ["", t("as the file shows")];

/** @type {Record<string, {label: string, choices?: string[][], example?: string}>} */
const OPTIONS = {
  device: { label: t("Device"), example: t("as in the file") },
  type: { label: t("Metric"), example: t("as in the file") },
  "time-zone": { label: t("Time zone"), example: t("such as Europe/Berlin") },
  "date-order": { label: t("Order of dates"), choices: [FOUND, ["dmy", t("dmy: day first")], ["mdy", t("mdy: month first")], ["ymd", t("ymd: year first")]] },
  decimal: { label: t("Decimal mark"), choices: [FOUND, ["point", t("point: 1.5")], ["comma", t("comma: 1,5")]] },
  separator: { label: t("Separator"), example: t("such as ; or tab") },
  sheet: { label: t("Sheet") },
  missing: { label: t("Missing values"), example: t("such as -9999") },
  "time-column": { label: t("Column of times") },
  "device-column": { label: t("Column of devices") },
  "type-column": { label: t("Column of metrics") },
  "value-column": { label: t("Columns of values"), example: t("such as 2|Temp=inlet") },
  "tag-column": { label: t("Column of sensors") },
  "ignore-column": { label: t("Columns to leave out") },
  "skip-bad-rows": { label: t("Rows that cannot be read"), choices: [["", t("stop if there are many")], ["true", t("skip them")]] },
};
const MENTION = /--([a-z]+(?:-[a-z]+)*)/g;

/**
 * A sentence of the command, in the words of this form.
 * @param {string} text
 */
export function inFormWords(text) {
  const label = (/** @type {string} */ name) => (Object.hasOwn(OPTIONS, name) ? t`“${OPTIONS[name].label}”` : `--${name}`);
  return text
    .replace(/(--time-column \d+) --time-column /g, "$1|")
    .replace(/--skip-bad-rows/g, (flag) => t`${flag} to “${t("skip them")}”`)
    .replace(/\b(?:pass|give) (?=(?:another )?--)/g, "set ")
    .replace(/(--(?:date-order|decimal|time-zone|time-column|missing)) (?=dmy|mdy|ymd|point|comma|[A-Z\d-])/g, "$1 to ")
    .replace(MENTION, (_flag, name) => label(name))
    .replace(/\bto send\b/, "to import")
    .replace(/, so nothing was sent\b/, "");
}

export class ImportOptions {
  #others = element("div");
  #more = element("details", {}, element("summary", { text: t("More options") }), this.#others);
  /** @type {Map<string, {control: HTMLInputElement | HTMLSelectElement, box: HTMLElement}>} */
  #fields = new Map();
  #form = element("form", { "aria-label": t("How to read the file") });
  element = element("div.editor", {}, this.#form);

  /** @param {() => void} changed */
  constructor(changed) {
    for (const [name, { label, choices, example = "" }] of Object.entries(OPTIONS)) {
      const control = choices ? select(name, "", choices) : input(name, "", { placeholder: example, ...VERBATIM });
      const box = field(label, control);
      if (name === "time-zone") box.append(suggestions(control, [...new Set([Intl.DateTimeFormat().resolvedOptions().timeZone, "UTC"])]));
      this.#fields.set(name, { control, box });
      (name === "device" ? this.#form : this.#others).append(box);
    }
    const hint = element("p.editor-hint", { text: t("Give a column by its heading or its number, and several with | between them.") });
    this.#others.append(hint);
    this.#form.append(this.#more);
    this.#form.addEventListener("input", changed);
    this.#form.addEventListener("submit", (event) => event.preventDefault());
  }

  /** The parameters of `POST /import`. */
  get values() {
    return Object.fromEntries([...this.#fields].map(([name, { control }]) => [name.replaceAll("-", "_"), control.value.trim()]));
  }

  /**
   * Brings the fields that these sentences name into view.
   * @param {string[]} texts
   */
  ask(texts) {
    for (const [, name] of texts.join(" ").matchAll(MENTION)) {
      const box = this.#fields.get(name)?.box;
      if (box?.parentElement !== this.#others) continue;
      const focused = focusedElement();
      this.#more.before(box);
      focused?.focus();
    }
  }

  /** @param {boolean} isLocked */
  lock(isLocked) {
    for (const { control } of this.#fields.values()) control.disabled = isLocked;
  }
}
