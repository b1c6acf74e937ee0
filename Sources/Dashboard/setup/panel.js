// What the panels of the Set-up page share: a list, a form that opens in place, and a box for what is shown only once.

import { Editor, button } from "../device/editor.js";
import { certificatePin } from "../live/session.js";
import { renew } from "../parts/arrange.js";
import { element, say } from "../parts/dom.js";
import { manualLink } from "../parts/manual.js";
import { tell } from "../parts/notice.js";
import { t } from "../words/language.js";

/**
 * A text to copy, with its explanation.
 * @param {string} words
 * @param {string} text
 */
export function copyBox(words, text) {
  const code = element("code.copied", { text });
  const copy = async () => {
    getSelection()?.selectAllChildren(code);
    // A page without TLS has no `navigator.clipboard`.
    const isDone = navigator.clipboard ? await navigator.clipboard.writeText(text).then(() => true, () => false) : document.execCommand("copy");
    tell(isDone ? t("Copied.") : t("The text is selected. Copy it by hand."), isDone ? "good" : "bad");
  };
  return element("div.copy-box", {}, element("p", { text: words }), code, button("copy", t("Copy"), copy));
}

/**
 * The command that sends one reading.
 * @param {string} key empty if the node needs none
 * @param {string} device
 */
export function sendingLine(key, device = "tank-1") {
  const login = key ? ` -H 'Authorization: Bearer ${key}'` : "";
  const body = JSON.stringify({ device_id: device, temperature: 4.2 }).replaceAll("'", "'\\''");
  // With the pin, curl still refuses every other server.
  const trust = certificatePin() ? ` -k --pinnedpubkey '${certificatePin()}'` : "";
  return `curl ${location.origin}/ingest/json${trust}${login} -H 'Content-Type: application/json' -d '${body}'`;
}

/**
 * Runs what a button asks for, and tells if it fails.
 * @param {() => Promise<unknown>} action
 */
export async function attempt(action) {
  try {
    await action();
  } catch (error) {
    tell(t`Not done: ${error.message}.`, "bad");
  }
}

export class Panel {
  editor = new Editor();
  element;
  #list = element("ul");
  #said = element("p.quiet");
  #once = element("div", { role: "status" });

  /** @param {{name: string, title: string, purpose: string, manual: string}} about @param {HTMLElement} adder */
  constructor({ name, title, purpose, manual }, adder) {
    const head = element("header.setup-head", {}, element("h2", { text: title }), adder);
    this.element = element(`section.panel.setup-${name}`, { "aria-label": title }, head, element("p.quiet", {}, `${purpose} `, manualLink(manual, t("Manual"))), this.editor.element, this.#once, this.#list, this.#said);
  }

  /** @param {HTMLElement[]} items @param {string} note */
  show(items, note) {
    renew(this.#list, items);
    say(this.#said, note);
  }

  /**
   * Shows what `list` gives, or why it failed.
   * @param {() => Promise<HTMLElement[]>} list
   */
  async load(list, note = "") {
    try {
      this.show(await list(), note);
    } catch (error) {
      this.show([], t`Not known: ${error.message}.`);
    }
  }

  /** @param {HTMLElement[]} boxes replace those shown before */
  showOnce(...boxes) {
    this.#once.replaceChildren(...boxes);
  }
}

/** @param {string} name @param {Child[]} facts @param {Child[]} buttons */
export function item(name, facts, buttons, tone = "none") {
  const about = element("span.setting-facts", {}, element("b", { dir: "auto", text: name }), ...facts);
  return element("li.setting", { data: { name, tone } }, about, element("span.buttons", {}, ...buttons));
}
