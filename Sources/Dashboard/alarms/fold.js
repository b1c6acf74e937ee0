// A line that unfolds into details.

import { byId, element, say } from "../parts/dom.js";
import { isHeld } from "../parts/hand.js";
import { t } from "../words/language.js";

export class Fold {
  element;
  /** Keeps the fold open, even against the user's choice. */
  isPinned = false;
  #summary;
  #title = element("b.fold-title");
  #hint = element("span.fold-hint");
  #isChosen = false;

  /** @param {string} name the element's class @param {Child[]} content */
  constructor(name, ...content) {
    this.#summary = element("summary", { on: { click: (event) => this.#click(event) } }, this.#title, " ", this.#hint);
    this.element = element("details", { class: `fold ${name}`, hidden: true }, this.#summary, ...content);
  }

  /** @param {Event} event */
  #click(event) {
    if (this.isPinned && this.element.open) event.preventDefault();
    else this.#isChosen = true;
  }

  /**
   * @param {string} title empty to hide the fold
   * @param {string} hint
   * @param {boolean} isOpen applies until the user folds or unfolds it
   */
  show(title, hint, isOpen, isAsked = false) {
    say(this.#title, title || t("None left"));
    say(this.#hint, hint);
    if (!isAsked && isHeld(this.element)) return;
    if (title === "" && this.element.contains(document.activeElement)) byId("page").focus({ preventScroll: true });
    this.element.hidden = title === "";
    this.#summary.setAttribute("aria-disabled", String(this.isPinned));
    if (this.isPinned) this.element.open = true;
    else if (!this.#isChosen && !this.element.contains(document.activeElement)) this.element.open = isOpen;
  }
}
