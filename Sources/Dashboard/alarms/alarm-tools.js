// The controls for a flood of alarms: filters, and "Seen" for all rows on screen.

import { may } from "../live/session.js";
import { element, say } from "../parts/dom.js";
import { count } from "../parts/format.js";
import { tell } from "../parts/notice.js";
import { t } from "../words/language.js";
import { actOnAll } from "./acts.js";
import { PRIORITIES, isUnseen } from "./facts.js";

export const KINDS = ["", "unseen", ...PRIORITIES, "over"];

/** @param {Alarm[]} list @param {string} kind */
export function ofKind(list, kind) {
  if (kind === "unseen") return list.filter(isUnseen);
  return kind ? list.filter((alarm) => (alarm.end === null ? alarm.priority : "over") === kind) : list;
}

export class AlarmTools {
  element;
  #segments;
  #seen = element("button.link", { type: "button", data: { act: "acknowledge-all" }, on: { click: () => this.#act(true) } });
  #undo = element("button.link", { type: "button", hidden: true, data: { act: "unacknowledge-all" }, on: { click: () => this.#act(false) } });
  /** @type {Alarm[]} */
  #marked = [];
  #isBusy = false;
  #shown;

  /** @param {(kind: string) => void} choose @param {() => Alarm[]} shown returns the alarms on screen */
  constructor(choose, shown) {
    this.#shown = shown;
    this.#segments = KINDS.map((kind) => element("button.segment", { type: "button", data: { alarms: kind }, on: { click: () => choose(kind) } }));
    const filters = element("div.segments", { role: "group", "aria-label": t("Show these alarms") }, ...this.#segments);
    this.element = element("div.alarm-tools", { hidden: true }, filters, this.#seen, this.#undo);
  }

  /** @param {Alarm[]} list @param {string} chosen */
  show(list, chosen) {
    KINDS.forEach((kind, index) => {
      say(this.#segments[index], kind ? `${count(ofKind(list, kind).length)} ${kind === "unseen" ? t("not seen") : t(kind)}` : t("All"));
      this.#segments[index].setAttribute("aria-pressed", String(kind === chosen));
    });
    const unseen = this.#shown().filter(isUnseen).length;
    this.#seen.hidden = !may("operate");
    this.#seen.setAttribute("aria-disabled", String(unseen === 0));
    say(this.#seen, unseen > 0 ? t`Mark ${count(unseen)} shown as seen` : t("All shown are seen"));
  }

  /** @param {boolean} isSeen */
  async #act(isSeen) {
    const chosen = isSeen ? this.#shown().filter(isUnseen) : this.#marked;
    if (this.#isBusy || chosen.length === 0) return;
    this.#isBusy = true;
    const { done, failure } = await actOnAll(chosen, isSeen ? "acknowledge" : "unacknowledge");
    this.#isBusy = false;
    if (failure) tell(t`${count(done.length)} of ${count(chosen.length)} done. ${failure}`, "bad");
    // An undo that is repeated goes on after the alarm that failed.
    this.#marked = isSeen ? done : chosen.slice(done.length + 1);
    this.#undo.hidden = this.#marked.length === 0;
    say(this.#undo, t`Undo for ${count(this.#marked.length)}`);
  }
}
