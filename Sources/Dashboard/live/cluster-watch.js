// Polls the cluster's members and ledger every two seconds while the page is visible, and derives the ingest rate.

import { cluster } from "./api.js";
import { Listeners } from "./listeners.js";
import { Poller } from "./poller.js";

const EVERY_MILLISECONDS = 2000;
/** Averaging window of the rate. A shorter one is noisy, and a longer one lags. */
const RATE_MILLISECONDS = 10000;
const TRAIL_MAX = 60;

export class ClusterWatch {
  /** @type {ClusterView | null} */
  view = null;
  /** Readings per second, NaN while unknown. `trail` holds the recent values. */
  rate = NaN;
  /** @type {number[]} */
  trail = [];
  failures = 0;
  /** @type {{now: number, accepted: number}[]} */
  #samples = [];
  #listeners = new Listeners();

  /** @param {() => void} listener */
  onChange(listener) {
    return this.#listeners.add(listener);
  }

  run() {
    return new Poller(() => this.#ask(), { shown: EVERY_MILLISECONDS }).run();
  }

  async #ask() {
    try {
      this.view = await cluster({ scope: "all" });
      this.failures = 0;
      this.#measure(performance.now());
    } catch {
      this.failures += 1;
    }
    this.#listeners.tell();
    return this.failures === 0;
  }

  /** Totals over current and departed nodes, so that they do not drop when a node leaves. */
  get ledger() {
    const here = this.view?.ledger_all ?? this.view?.ledger ?? null;
    const gone = here && this.view?.ledger_gone;
    if (!gone) return here;
    const sum = { ...here };
    for (const name of /** @type {const} */ (["accepted", "stored", "duplicates", "discarded", "damaged"])) sum[name] += gone[name];
    sum.pending += gone.pending - gone.orphaned;
    return sum;
  }

  /**
   * Updates the rate. Totals that lack a node are skipped, because the rate would dip and then spike.
   * @param {number} now
   */
  #measure(now) {
    const accepted = this.ledger?.accepted ?? NaN;
    if (!Number.isFinite(accepted) || this.view?.partial.length) return;
    const last = this.#samples[this.#samples.length - 1];
    if (last && accepted < last.accepted) this.#samples = [];
    this.#samples.push({ now, accepted });
    while (this.#samples.length > 2 && now - this.#samples[1].now >= RATE_MILLISECONDS) this.#samples.shift();
    const first = this.#samples[0];
    if (this.#samples.length < 2) return;
    this.rate = ((accepted - first.accepted) * 1000) / (now - first.now);
    this.trail.push(this.rate);
    if (this.trail.length > TRAIL_MAX) this.trail.shift();
  }
}
