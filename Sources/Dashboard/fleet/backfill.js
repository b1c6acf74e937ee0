// Fills the charts of a newly opened page with recent points from the store, and the gap that a hidden tab has.

import { history as askHistory } from "../live/api.js";
import { isHidden } from "../live/poller.js";

/** Maximum concurrent requests, to limit the load on the store. */
const ASKED_AT_ONCE = 2;
/** Maximum queued series. Further cards are requested after the queue drains. */
const WAITING_MAX = 200;
/** A series with this many points needs no backfill. */
const ENOUGH = 30;
const MILLISECONDS = 5 * 60000;
/** The span for a series that reports too rarely to fill the short one. */
const SLOW_MILLISECONDS = 6 * 3600000;
const POINTS = 100;
/** Maximum series remembered as requested. */
const ASKED_MAX = 2000;
/** A shorter absence leaves no gap worth a request. */
const GAP_MILLISECONDS_MIN = 5000;

export class Backfill {
  #history;
  #now;
  /** @type {BackfillRequest[]} */
  #waiting = [];
  /** @type {Set<string>} */
  #asked = new Set();
  #underWay = 0;
  #hiddenAt = Infinity;
  /** @type {{from: number, to: number} | null} When the tab was last hidden. */
  #gap = null;

  /**
   * @param {PointHistory} history
   * @param {() => number} now the node's clock in ms
   */
  constructor(history, now) {
    this.#history = history;
    this.#now = now;
    document.addEventListener("visibilitychange", () => {
      if (isHidden()) this.#hiddenAt = now();
      else if (now() - this.#hiddenAt >= GAP_MILLISECONDS_MIN) {
        this.#gap = { from: this.#hiddenAt, to: now() };
        this.#asked.clear();
      }
    });
  }

  /**
   * @param {Device} device
   * @param {() => void} done called when a series of this device has more points than before
   * @param {Iterable<string>} types the metrics that are shown
   */
  want(device, done, types = device.metrics.keys()) {
    if (this.#asked.size >= ASKED_MAX) this.#asked.clear();
    for (const type of types) {
      const key = `${device.id}\n${type}`;
      const held = this.#history.points(device.id, type).length;
      // A series without points is one for which the history has no room.
      if (held === 0 || this.#asked.has(key) || this.#waiting.length >= WAITING_MAX) continue;
      this.#asked.add(key);
      if (held < ENOUGH) this.#waiting.push({ device: device.id, type, done });
      if (this.#gap) this.#waiting.push({ device: device.id, type, done, gap: this.#gap });
    }
    this.#next();
  }

  #next() {
    for (const request of this.#waiting.splice(0, ASKED_AT_ONCE - this.#underWay)) this.#ask(request);
  }

  /** @param {BackfillRequest} request */
  async #ask({ device, type, done, gap }) {
    this.#underWay += 1;
    const { from, to } = gap ?? { from: this.#now() - MILLISECONDS, to: this.#now() };
    try {
      let stored = await askHistory(device, type, from, to, POINTS);
      if (!gap && stored.length < ENOUGH) stored = await askHistory(device, type, to - SLOW_MILLISECONDS, to, POINTS);
      const points = stored.filter((point) => !point.error).map((point) => [Date.parse(point.timestamp), point.value, point.result === "anomaly" ? 1 : 0]);
      if (gap) this.#history.addBetween(device, type, points);
      else this.#history.addBefore(device, type, points);
      done();
    } catch {
      // Without stored points, the chart starts at the present.
    }
    this.#underWay -= 1;
    this.#next();
  }
}
