// The form that answers what a file leaves open. Its fields are the options of `starling import`.

import { VERBATIM, field, input, select, suggestions } from "../device/editor.js";
import { element, focusedElement } from "../parts/dom.js";

const FOUND = ["", "as the file shows"];

/** @type {Record<string, {label: string, choices?: string[][], example?: string}>} */
const OPTIONS = {
  device: { label: "Device", example: "as in the file" },
  type: { label: "Metric", example: "as in the file" },
  "time-zone": { label: "Time zone", example: "such as Europe/Berlin" },
  "date-order": { label: "Order of dates", choices: [FOUND, ["dmy", "dmy: day first"], ["mdy", "mdy: month first"], ["ymd", "ymd: year first"]] },
  decimal: { label: "Decimal mark", choices: [FOUND, ["point", "point: 1.5"], ["comma", "comma: 1,5"]] },
  separator: { label: "Separator", example: "such as ; or tab" },
  sheet: { label: "Sheet" },
  missing: { label: "Missing values", example: "such as -9999" },
  "time-column": { label: "Column of times" },
  "device-column": { label: "Column of devices" },
  "type-column": { label: "Column of metrics" },
  "value-column": { label: "Columns of values", example: "such as 2|Temp=inlet" },
  "tag-column": { label: "Column of sensors" },
  "ignore-column": { label: "Columns to leave out" },
  "skip-bad-rows": { label: "Rows that cannot be read", choices: [["", "stop if there are many"], ["true", "skip them"]] },
};
const MENTION = /--([a-z]+(?:-[a-z]+)*)/g;

/**
 * A sentence of the command, in the words of this form.
 * @param {string} text
 */
export function inFormWords(text) {
  const label = (/** @type {string} */ name) => (Object.hasOwn(OPTIONS, name) ? `“${OPTIONS[name].label}”` : `--${name}`);
  return text
    .replace(/\b(?:pass|give) (?=(?:another )?--)/g, "set ")
    .replace(/(--(?:date-order|decimal|time-zone|missing)) (?=dmy|mdy|ymd|point|comma|[A-Z\d-])/g, "$1 to ")
    .replace(MENTION, (_flag, name) => label(name))
    .replace(/\bto send\b/, "to import")
    .replace(/, so nothing was sent\b/, "");
}

export class ImportOptions {
  #others = element("div");
  #more = element("details", {}, element("summary", { text: "More options" }), this.#others);
  /** @type {Map<string, {control: HTMLInputElement | HTMLSelectElement, box: HTMLElement}>} */
  #fields = new Map();
  #form = element("form", { "aria-label": "How to read the file" });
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
    const hint = element("p.editor-hint", { text: "Give a column by its heading or its number, and several with | between them." });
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
