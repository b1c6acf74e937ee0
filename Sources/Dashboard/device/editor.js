// A form that opens in place. Enter saves, Escape cancels, and a failure keeps what the user typed.

import { element, find, focusedElement, say } from "../parts/dom.js";
import { t } from "../words/language.js";

/** Attributes of an input for an address or an ID, which a phone must not correct. */
export const VERBATIM = { autocapitalize: "off", spellcheck: "false" };

/** @param {string} label @param {HTMLElement} control */
export const field = (label, control) => element("label.editor-field", {}, element("span", { text: label }), control);
/** @param {string} name @param {string} value @param {Record<string, string>} more */
export const input = (name, value, more = {}) => element("input.input", { name, value, dir: "auto", autocomplete: "off", ...more });
/** @param {string} name @param {string} chosen @param {string[][]} choices value and text of each */
export const select = (name, chosen, choices) => element("select.select", { name }, ...choices.map(([value, text]) => element("option", { value, text, selected: value === chosen })));
/** @param {string} act @param {string} text @param {() => unknown} click */
export const button = (act, text, click) => element("button.button.small", { type: "button", text, data: { act }, on: { click } });

/** @param {string} name @param {string} text */
export const checkbox = (name, text, checked = false, value = "") => element("label.check", {}, element("input", { type: "checkbox", name, value, checked }), element("bdi", { text }));

/** @param {string} label @param {string} name @param {string[][]} choices value and text of each @param {string[]} chosen */
export function checks(label, name, choices, chosen) {
  const group = element("div.editor-states", { role: "group", "aria-label": label }, element("span", { text: label }), ...choices.map(([value, text]) => checkbox(name, text, chosen.includes(value), value)));
  return { element: group, read: () => [...group.querySelectorAll("input")].filter((box) => box.checked).map((box) => box.value) };
}

let listsCount = 0;

/** @param {HTMLElement} control @param {string[]} values @param {Map<string, string>} [labels] */
export function suggestions(control, values, labels) {
  const id = `suggestions-${++listsCount}`;
  control.setAttribute("list", id);
  return element("datalist", { id }, ...values.map((value) => element("option", { value, label: labels?.get(value) })));
}

/**
 * Returns an error to throw, and moves the focus to the field at fault.
 * @param {HTMLElement} control
 * @param {string} message
 */
export function mistake(control, message) {
  control.setAttribute("aria-invalid", "true");
  control.closest("details")?.setAttribute("open", "");
  control.focus();
  return new Error(message);
}

/**
 * An action throws to show its error, or returns false to leave the form open.
 * @typedef {{title: string, fields: Child[], word?: string, save(): unknown, remove?(): unknown, closed?(): void}} Form
 */

export class Editor {
  element = element("div.editor", { hidden: true });
  /** @type {Form | null} */
  #form = null;
  /** @type {HTMLElement | null} */
  #opener = null;

  /** @param {Form} form */
  open(form) {
    this.#form?.closed?.();
    this.#form = form;
    this.#opener = focusedElement();
    const { title, fields, word = t("Save"), save, remove } = form;
    const buttons = element("div.buttons", {}, element("button.button.small.primary", { text: word }), button("cancel", t("Cancel"), () => this.close()));
    const shown = element("form", { "aria-label": title }, ...fields, buttons, element("p.editor-error", { role: "alert" }));
    if (remove) buttons.append(button("remove", t("Remove"), () => this.#run(shown, remove)));
    shown.addEventListener("submit", (event) => {
      event.preventDefault();
      this.#run(shown, save);
    });
    shown.addEventListener("keydown", (event) => {
      if (event.key === "Escape" && !event.isComposing) this.close();
    });
    this.element.replaceChildren(shown);
    this.element.hidden = false;
    const first = find(shown, "input, select");
    first.focus();
    if (first instanceof HTMLInputElement) first.select();
  }

  /** @param {HTMLFormElement} shown @param {() => unknown} action */
  async #run(shown, action) {
    if (shown.hasAttribute("aria-busy")) return;
    shown.setAttribute("aria-busy", "true");
    for (const control of shown.elements) control.removeAttribute("aria-invalid");
    try {
      if ((await action()) !== false && shown.isConnected) this.close();
    } catch (error) {
      say(find(shown, ".editor-error"), t`Not done: ${error.message}.`);
    }
    shown.removeAttribute("aria-busy");
  }

  close() {
    const hadFocus = this.element.contains(focusedElement());
    this.element.replaceChildren();
    this.element.hidden = true;
    this.#form?.closed?.();
    this.#form = null;
    if (hadFocus) (this.#opener?.isConnected ? this.#opener : this.element.parentElement?.querySelector("button"))?.focus({ preventScroll: true });
  }
}
