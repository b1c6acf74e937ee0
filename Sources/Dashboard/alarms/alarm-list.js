// A list of alarms with their actions. Rows keep their places while the user aims at them.

import { alarms } from "../live/alarms.js";
import { arrange } from "../parts/arrange.js";
import { element, say } from "../parts/dom.js";
import { count } from "../parts/format.js";
import { isAimedAt, isHeld } from "../parts/hand.js";
import { t } from "../words/language.js";
import { AlarmRow } from "./alarm-row.js";
import { isUnseen, isUrgent } from "./facts.js";

/** Rows added by each click on "Show more". */
const STEP = 50;
/** Unseen high alarms are shown beyond a list's limit, up to this many. More rows would stall a phone. */
const URGENT_MAX = 200;
const TICK_MILLISECONDS = 1000;
/** In a longer list than this, the rows far from the screen are not redrawn with every tick. */
const SHORT_MAX = 30;
/** After an action the row stays this long, so that its undo is at hand without a pointer too. */
const LINGER_MILLISECONDS = 6000;

export class AlarmList {
  element;
  #list = element("ol.alarm-rows", { tabindex: "-1" });
  #more = element("button.link.alarm-more", { type: "button", hidden: true, on: { click: () => this.#resize(this.#extra + STEP) } });
  #fewer = element("button.link", { type: "button", text: t("Show fewer"), hidden: true, on: { click: () => this.#resize(0) } });
  /** @type {Map<string, AlarmRow>} In the order on screen. */
  #rows = new Map();
  /** @type {Alarm[]} */
  #alarms = [];
  #limit;
  /** Rows that the user has asked for with "Show more". */
  #extra = 0;
  #actedAt = -Infinity;
  #context;
  #shownAt = -Infinity;
  #timer = setInterval(() => document.hidden || performance.now() - this.#shownAt < TICK_MILLISECONDS / 2 || this.show(this.#alarms), TICK_MILLISECONDS);

  /** @param {{limit?: number} & Partial<AlarmContext>} options `limit` is the number of rows before "Show more" */
  constructor({ limit = STEP, now = Date.now, present = () => "" } = {}) {
    this.#limit = limit;
    this.#context = { now, present, acted: () => (this.#actedAt = performance.now()) };
    this.element = element("div.alarm-list", {}, this.#list, element("div.alarm-foot", {}, this.#more, this.#fewer));
  }

  /** The alarms on screen. */
  get shown() {
    return [...this.#rows.values()].map((row) => row.alarm);
  }

  /**
   * @param {Alarm[]} list
   * @param {boolean} isAsked whether the user asked for this change, which then never waits
   */
  show(list, isAsked = false) {
    this.#alarms = list;
    this.#shownAt = performance.now();
    // Measuring after a change would force a layout.
    const far = new Set(this.#rows.size > SHORT_MAX ? [...this.#rows.values()].filter((row) => row.isFar) : []);
    const wanted = this.#wanted(list);
    // A poll may bring an action's result before the action's own answer does.
    const isActing = [...this.#rows.values()].some((row) => row.isBusy);
    const isWaiting = !isAsked && (isActing || isHeld(this.element) || performance.now() - this.#actedAt < LINGER_MILLISECONDS);
    if (!isWaiting) this.#place(wanted);
    else if (isAimedAt(this.#list) || !isHeld(this.element)) {
      // A row at the end moves none above it, so a new alarm need not wait.
      this.#place([...this.shown, ...wanted.filter(({ id }) => !this.#rows.has(id))].slice(0, wanted.length + STEP));
    }
    const known = new Map((isWaiting ? [...alarms.list, ...list] : wanted).map((alarm) => [alarm.id, alarm]));
    for (const [id, row] of this.#rows) {
      const [alarm, isGone] = [known.get(id) ?? row.alarm, !known.has(id)];
      if (!far.has(row) || !row.isFresh(alarm, isGone)) row.show(alarm, isGone, isWaiting);
    }
    this.#showRest(isWaiting);
  }

  /** @param {Alarm[]} list */
  #wanted(list) {
    const urgent = new Set(list.filter(isUrgent).slice(0, URGENT_MAX));
    let extra = this.#extra;
    return list.filter((alarm, index) => index < this.#limit || urgent.has(alarm) || extra-- > 0);
  }

  /** @param {Alarm[]} list */
  #place(list) {
    const hadFocus = this.#list.contains(document.activeElement);
    this.#rows = new Map(list.map((alarm) => [alarm.id, this.#rows.get(alarm.id) ?? new AlarmRow(alarm, this.#context)]));
    arrange(this.#list, [...this.#rows.values()].map((row) => row.element));
    if (hadFocus && !this.#list.contains(document.activeElement)) this.#list.focus({ preventScroll: true });
  }

  /** @param {boolean} isWaiting */
  #showRest(isWaiting) {
    const rest = this.#alarms.filter(({ id }) => !this.#rows.has(id));
    const unseen = rest.filter(isUnseen).length;
    const more = rest.length > STEP ? t`Show ${STEP} of ${count(rest.length)} more` : t`Show ${count(rest.length)} more`;
    say(this.#more, unseen > 0 ? t`${more} (${count(unseen)} not seen)` : more);
    if (isWaiting && !isAimedAt(this.#list)) return;
    this.#more.hidden = rest.length === 0;
    this.#fewer.hidden = this.#extra === 0 || this.#rows.size <= this.#limit;
  }

  /** @param {number} extra */
  #resize(extra) {
    const before = this.#rows;
    this.#extra = extra;
    this.show(this.#alarms, true);
    const next = [...this.#rows].find(([id]) => !before.has(id))?.[1].element ?? this.#list.lastElementChild;
    next?.querySelector("a")?.focus();
  }

  dispose() {
    clearInterval(this.#timer);
  }
}
