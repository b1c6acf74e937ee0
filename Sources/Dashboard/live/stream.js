// Follows GET /stream and reconnects after every disconnect, to any node, with the id of the last event.

import { EventStreamParser } from "./event-stream.js";

/** An idle stream sends a heartbeat every 15 s. Without one, the stream is dead even if the connection is open. */
const QUIET_MILLISECONDS_MAX = 20000;
const BACKOFF_MILLISECONDS = 500;
const BACKOFF_MILLISECONDS_MAX = 8000;
const CONNECT_MILLISECONDS_MAX = 8000;
/** A shorter connection counts as a failure, so a client that is dropped for being slow backs off. */
const STEADY_MILLISECONDS = 5000;

export class Stream {
  #tell;
  #lastID;
  #openedAt = Infinity;
  #abort = new AbortController();
  #isStopped = false;
  #isOpen = false;
  #failures = 0;

  /**
   * @param {(events: StreamEvent[] | null) => void} tell gets what the node sent, or null if only `state` changed
   * @param {string | null} lastID the event after which to go on
   */
  constructor(tell, lastID) {
    this.#tell = tell;
    this.#lastID = lastID;
  }

  /** @returns {StreamState | null} null until the first attempt has succeeded or failed */
  get state() {
    return this.#isOpen || this.#failures > 0 ? { isOpen: this.#isOpen, failures: this.#failures, lastID: this.#lastID } : null;
  }

  async run() {
    while (!this.#isStopped) {
      this.#openedAt = Infinity;
      try {
        await this.#follow();
      } catch {
        // Reconnect, whatever the cause of the disconnect.
      }
      if (performance.now() - this.#openedAt >= STEADY_MILLISECONDS) this.#failures = 0;
      this.#isOpen = false;
      this.#failures += 1;
      this.#tell(null);
      await pause(backoff(this.#failures));
    }
  }

  stop() {
    this.#isStopped = true;
    this.#tell = () => {};
    this.#abort.abort();
  }

  async #follow() {
    const abort = (this.#abort = new AbortController());
    let watchdog = setTimeout(() => abort.abort(), CONNECT_MILLISECONDS_MAX);
    try {
      /** @type {Record<string, string>} */
      const headers = { Accept: "text/event-stream" };
      if (this.#lastID) headers["Last-Event-ID"] = this.#lastID;
      const response = await fetch("/stream", { headers, cache: "no-store", signal: abort.signal });
      const isStream = response.headers.get("Content-Type")?.startsWith("text/event-stream");
      if (!response.ok || !isStream || !response.body) throw new Error(`the node answered ${response.status}`);
      this.#isOpen = true;
      this.#openedAt = performance.now();
      const parser = new EventStreamParser();
      this.#tell(null);
      const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
      for (;;) {
        clearTimeout(watchdog);
        watchdog = setTimeout(() => abort.abort(), QUIET_MILLISECONDS_MAX);
        const { done, value } = await reader.read();
        if (done) return;
        const events = parser.push(value);
        this.#lastID = parser.lastID ?? this.#lastID;
        this.#tell(events);
      }
    } finally {
      clearTimeout(watchdog);
      abort.abort();
    }
  }
}

/**
 * Capped exponential backoff. Half of the delay is random, so that pages do not all reconnect at once.
 * @param {number} failures
 */
function backoff(failures) {
  const longest = Math.min(BACKOFF_MILLISECONDS_MAX, BACKOFF_MILLISECONDS * 2 ** Math.min(failures - 1, 10));
  return longest * (0.5 + Math.random() / 2);
}

/** @param {number} milliseconds */
function pause(milliseconds) {
  return new Promise((resume) => setTimeout(resume, milliseconds));
}
