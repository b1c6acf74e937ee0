// Repeats a request: one at a time, rarely or never in a hidden tab, and at once when the tab is shown again.

const RETRY_MILLISECONDS = 5000;
/** Minimum pause before a request that `soon` asks for. */
const SOON_MILLISECONDS = 500;
/** A slow node rests this many times as long as its answer took, up to the pause of a retry. */
const SLOW_FACTOR = 3;

export const isHidden = () => document.visibilityState === "hidden";

export class Poller {
  #ask;
  #pace;
  /** @type {Promise<void> | null} */
  #first = null;
  #hasFailed = false;
  #isWanted = false;
  #endedAt = -Infinity;
  #took = 0;
  #timer = 0;
  /** @type {Promise<void> | null} */
  #current = null;
  /** @type {Promise<void> | null} */
  #next = null;

  /**
   * @param {() => Promise<boolean>} ask makes the request and returns whether it succeeded
   * @param {{shown: number, hidden?: number}} pace pauses in ms; without `hidden`, a hidden tab asks nothing
   */
  constructor(ask, pace) {
    this.#ask = ask;
    this.#pace = pace;
  }

  /** Starts polling. Resolves after the first request. */
  run() {
    if (this.#first) return this.#first;
    document.addEventListener("visibilitychange", () => (isHidden() ? this.#plan() : this.soon()));
    return (this.#first = this.now());
  }

  /** @returns {Promise<void>} resolves after a request that began after this call */
  now() {
    if (!this.#current) return (this.#current = this.#askOnce());
    return (this.#next ??= this.#current.then(() => {
      this.#next = null;
      return this.now();
    }));
  }

  /** Brings the next request forward. A burst of calls causes one request. */
  soon() {
    this.#isWanted = true;
    this.#plan();
  }

  async #askOnce() {
    clearTimeout(this.#timer);
    this.#isWanted = false;
    const start = performance.now();
    this.#hasFailed = !(await this.#ask().catch(() => false));
    this.#endedAt = performance.now();
    this.#took = this.#endedAt - start;
    this.#current = null;
    this.#plan();
  }

  #plan() {
    clearTimeout(this.#timer);
    let pause = isHidden() ? this.#pace.hidden : this.#pace.shown;
    if (!this.#first || this.#current || pause === undefined) return;
    if (!isHidden() && this.#isWanted) pause = SOON_MILLISECONDS;
    if (!this.#hasFailed) pause = Math.max(pause, Math.min(SLOW_FACTOR * this.#took, RETRY_MILLISECONDS));
    else if (!isHidden()) pause = Math.min(pause, RETRY_MILLISECONDS);
    this.#timer = setTimeout(() => this.now(), Math.max(0, this.#endedAt + pause - performance.now()));
  }
}
