// Announces new anomalies and silences to screen readers.

import { t } from "../words/language.js";

const EVERY_MILLISECONDS = 5000;
/** Maximum queued announcements. Further ones are only counted. */
const WAITING_MAX = 5;

export class Announcer {
  #element;
  /** @type {string[]} */
  #waiting = [];
  #left = 0;
  /** @type {number | null} */
  #timer = null;

  /** @param {HTMLElement} element */
  constructor(element) {
    this.#element = element;
  }

  /** @param {string} text */
  say(text) {
    if (this.#waiting.length < WAITING_MAX) this.#waiting.push(text);
    else this.#left += 1;
    if (this.#timer === null) this.#next();
  }

  #next() {
    if (this.#waiting.length === 0) {
      this.#timer = null;
      return;
    }
    let text = this.#waiting.shift() ?? "";
    if (this.#waiting.length === 0 && this.#left > 0) {
      text += t`, and ${this.#left} more`;
      this.#left = 0;
    }
    this.#element.textContent = text;
    this.#timer = setTimeout(() => this.#next(), EVERY_MILLISECONDS);
  }
}
