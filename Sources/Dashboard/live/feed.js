// The main thread's side of the worker: dispatches its messages and records when data last arrived.

import { alarms } from "./alarms.js";
import { isHidden } from "./poller.js";
import { announceLeaving } from "./shared-stream.js";

const AGAIN_MILLISECONDS = 3000;
/** The first snapshot waits this long for the alarms, which matter more and would queue behind it. */
const ALARMS_FIRST_MILLISECONDS = 1000;

export class Feed {
  /** @type {number | null} */
  heardAt = null;
  isStreaming = false;
  failures = 0;
  missing = "";
  /** How far the node's clock is ahead of the browser's, in ms. Ages are computed with the node's clock. */
  clockAhead = 0;
  /** True from when the tab is hidden until a snapshot has brought it up to date. `heardAt` stands still meanwhile. */
  isBehind = false;

  #listener;
  /** @type {Worker | null} */
  #worker = null;
  /** @type {string | null} This tab's name among those that share the stream; null while it rests. */
  #id = null;

  /** @param {FeedListener} listener */
  constructor(listener) {
    this.#listener = listener;
    this.#run();
  }

  async #run() {
    await Promise.race([alarms.run(), new Promise((resume) => setTimeout(resume, ALARMS_FIRST_MILLISECONDS))]);
    document.addEventListener("visibilitychange", () => (isHidden() ? this.#rest() : this.#follow()));
    // A frozen worker could not close its connection any more.
    document.addEventListener("freeze", () => this.#stop());
    addEventListener("pagehide", () => this.#stop());
    document.addEventListener("resume", () => this.#follow());
    addEventListener("pageshow", () => this.#follow());
    this.#follow();
  }

  #follow() {
    if (isHidden() || this.#id !== null) return;
    this.#id = crypto.getRandomValues(new Uint32Array(2)).join("-");
    (this.#worker ??= this.#start()).postMessage(this.#id);
    this.#listener.state();
  }

  #rest() {
    if (this.#id === null) return;
    this.#worker?.postMessage(null);
    announceLeaving(this.#id);
    this.#id = null;
    this.isBehind = true;
    this.isStreaming = false;
  }

  #stop() {
    this.#rest();
    this.#worker?.terminate();
    this.#worker = null;
  }

  /** Starts the worker, and retries if it fails to load, as when the node dies while serving its modules. */
  #start() {
    const worker = new Worker(new URL("./worker.js", import.meta.url), { type: "module", name: "live" });
    worker.addEventListener("message", ({ data }) => this.#take(data));
    worker.addEventListener("error", () => {
      this.#stop();
      this.failures += 1;
      this.#listener.state();
      setTimeout(() => this.#follow(), AGAIN_MILLISECONDS);
    });
    return worker;
  }

  /** @param {WorkerMessage} data */
  #take(data) {
    const listener = this.#listener;
    switch (data.kind) {
      case "heard":
        if (!this.isBehind) this.heardAt = data.at;
        if (data.clockAhead !== undefined) this.clockAhead = data.clockAhead;
        return;
      case "devices":
        return listener.devices(data.values);
      case "whole":
        this.#caughtUp(data.missing);
        return listener.whole();
      case "unchanged":
        this.#caughtUp(data.missing);
        return listener.state();
      case "readings":
        return listener.readings(data.values);
      case "episodes":
        alarms.refreshSoon();
        return listener.episodes(data.values);
      case "state":
        this.isStreaming = data.isStreaming;
        this.failures = data.failures;
        return listener.state();
    }
  }

  /** @param {string} missing */
  #caughtUp(missing) {
    this.missing = missing;
    this.heardAt = Date.now();
    this.isBehind = this.#id === null;
  }

  /** The node's clock now, in ms. */
  get now() {
    return Date.now() + this.clockAhead;
  }
}
