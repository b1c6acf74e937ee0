// The controls of the charts' time range, which keep it in the address.

import { MONTH, TimeRange, presetFor } from "../charts/time-range.js";
import { setQuery } from "../parts/address.js";
import { childrenOf, element, mark, say } from "../parts/dom.js";
import { duration, fieldTime, moment } from "../parts/format.js";
import { t } from "../words/language.js";
import { Editor, button, field, input, mistake } from "./editor.js";

/** Changes that follow each other within this time are one gesture: one step for Back, and one request. */
const SETTLE_MILLISECONDS = 250;

export class RangeBar {
  element;
  editor = new Editor();
  range;
  /** Whether the address or the user has chosen the range. */
  isChosen;
  #feed;
  #listener;
  #timer = 0;
  #presets = element("div.segments", { role: "group", "aria-label": t("Range of time") });
  #period = button("period", "", () => this.#editPeriod());

  /** @type {GestureListener} */
  moved = {
    zoom: (factor, at) => this.#change((now) => this.range.zoom(factor, at, now), true),
    pan: (share) => this.#change((now) => this.range.pan(share, now), true),
    choose: (from, to) => this.#change((now) => this.range.choose(from, to, now)),
    reset: () => this.#change((now) => this.range.reset(now)),
  };

  /** @param {Feed} feed @param {URLSearchParams} query @param {{moved(): void, settled(): void}} listener */
  constructor(feed, query, listener, reach = MONTH) {
    this.#feed = feed;
    this.#listener = listener;
    this.range = new TimeRange(feed.now, NaN, NaN, reach);
    this.isChosen = this.range.read(query, feed.now);
    for (const [text, length] of reach.presets) {
      const click = () => this.#change((now) => this.range.follow(length, now));
      this.#presets.append(element("button.segment", { type: "button", text: t(text), data: { length }, on: { click } }));
    }
    /** @param {string} text @param {string} name @param {() => void} click */
    const step = (text, name, click) => element("button.button.small", { type: "button", text, "aria-label": name, title: name, on: { click } });
    const { pan, zoom } = this.moved;
    const steps = [step("‹", t("Earlier"), () => pan(-0.5)), step("›", t("Later"), () => pan(0.5)), step("+", t("Zoom in"), () => zoom(0.5, null)), step("−", t("Zoom out"), () => zoom(2, null))];
    this.element = element("div.range", {}, this.#presets, element("div.steps", { role: "group", "aria-label": t("Move and zoom") }, ...steps), this.#period);
    this.#show();
  }

  /**
   * Shows at least `length` up to the present, unless a range is chosen. If no preset reaches the last reading, shows the
   * days before that reading.
   * @param {number} length
   * @param {number} last
   */
  suggest(length, last) {
    if (this.isChosen) return;
    this.range.follow(presetFor(length), this.#feed.now);
    if (last < this.range.from) this.range.fix(last - presetFor(length), last + 1, this.#feed.now);
    this.#show();
  }

  /** @param {(now: number) => void} change @param {boolean} isGradual whether more such changes may follow at once */
  #change(change, isGradual = false) {
    change(this.#feed.now);
    this.isChosen = true;
    if (!isGradual || this.#timer === 0) setQuery(this.range.query, { push: true });
    this.#show();
    this.#listener.moved();
    clearTimeout(this.#timer);
    this.#timer = isGradual ? setTimeout(() => this.#settle(), SETTLE_MILLISECONDS) : 0;
    if (!isGradual) this.#settle();
  }

  #settle() {
    this.#timer = 0;
    setQuery(this.range.query);
    this.#listener.settled();
  }

  #show() {
    const { from, to, following } = this.range;
    for (const preset of childrenOf(this.#presets)) preset.setAttribute("aria-pressed", String(Number(preset.dataset.length) === following));
    mark(this.element, "preset", this.range.reach.presets.some(([, length]) => length === following));
    say(this.#period, following === null ? `${moment(from)} – ${moment(Math.min(to, this.#feed.now))}` : t("From – to"));
  }

  #editPeriod() {
    const kind = { type: "datetime-local", required: "" };
    const [from, to] = [input("from", fieldTime(this.range.from), kind), input("to", fieldTime(Math.min(this.range.to, this.#feed.now)), kind)];
    const save = () => {
      const [start, end] = [Date.parse(from.value), Math.min(Date.parse(to.value), this.#feed.now)];
      if (end - start > this.range.reach.longest) throw mistake(from, t`choose at most ${duration(this.range.reach.longest)}`);
      this.#change((now) => {
        if (!this.range.fix(start, end, now)) throw mistake(from, t("“From” must be before “To”, in the past and not before 2000"));
      });
    };
    this.editor.open({ title: t("Period"), word: t("Show"), fields: [field(t("From"), from), field(t("To"), to)], save });
  }

  dispose() {
    clearTimeout(this.#timer);
  }
}
