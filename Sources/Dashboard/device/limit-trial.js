// Says how often the limit in a form would have rung lately.

import { element, mark, say } from "../parts/dom.js";
import { count, counted, duration } from "../parts/format.js";
import { t } from "../words/language.js";
import { tryLimit } from "./requests.js";

const PAUSE_MILLISECONDS = 500;
/** A limit that has rested for this share of the time has in effect never applied. */
const RESTING_SHARE = 0.999;
/** Readings that cover this share of the period stand for all of it. */
const KNOWN_SHARE = 0.9;

/** @param {LimitTrialAnswer} answer @returns {{text: string, isWarning: boolean}} */
function verdict({ from, to, covers, tried, alarms, series }) {
  const period = Date.parse(to) - Date.parse(from);
  const known = series.filter((one) => one.seconds_known > 0);
  if (known.length === 0) return { text: t("There are no recent readings to try this limit on."), isWarning: false };
  const longest = Math.max(...known.map((one) => one.seconds_known)) * 1000;
  const during = longest < KNOWN_SHARE * period ? t`With the readings so far (${duration(longest)})` : t("In the last month");
  const idle = known.filter((one) => one.seconds_resting >= RESTING_SHARE * one.seconds_known).length;
  if (idle === known.length) return { text: t`${during} this limit would never have applied. Check its condition and hours.`, isWarning: true };
  const where = tried < covers ? t` on a sample of ${count(tried)} of its ${count(covers)} series` : tried > 1 ? t` on its ${count(tried)} series` : "";
  const rung = alarms === 0 ? t`${during} it would have raised no alarm${where}.` : t`${during} it would have raised ${counted(alarms, "alarm")}${where}.`;
  return { text: idle > 0 ? `${rung} ${t`On ${count(idle)} of them it would never have applied.`}` : rung, isWarning: idle > 0 };
}

export class LimitTrial {
  element = element("p.editor-hint.limit-trial", { role: "status" });
  #timer = 0;
  #round = 0;
  #asked = "";

  /** @param {ValueLimit | null} limit null while the form is incomplete, and once it is closed */
  show(limit) {
    if (JSON.stringify(limit) === this.#asked) return;
    this.#asked = JSON.stringify(limit);
    const round = ++this.#round;
    clearTimeout(this.#timer);
    this.#say(limit ? t("Trying it on the last month…") : "");
    if (limit) this.#timer = setTimeout(() => this.#ask(limit, round), PAUSE_MILLISECONDS);
  }

  /** @param {ValueLimit} limit @param {number} round */
  async #ask(limit, round) {
    const { text, isWarning } = await tryLimit(limit).then(verdict).catch((error) => ({ text: t`Not tried: ${error.message}.`, isWarning: false }));
    if (round === this.#round) this.#say(text, isWarning);
  }

  /** @param {string} text */
  #say(text, isWarning = false) {
    say(this.element, text);
    mark(this.element, "warning", isWarning);
  }
}
