// Whether alarms can reach a person: the receivers and the mutes, shared by all pages.

import * as api from "./api.js";
import { Listeners } from "./listeners.js";
import { Poller, isHidden } from "./poller.js";

const PACE = { shown: 5000 };

class Reach {
  /** @type {Receiver[] | null} Null while unknown. */
  receivers = null;
  /** @type {Mute[]} Empty while unknown. */
  mutes = [];
  /** Why the receivers are unknown; empty before the first answer. */
  trouble = "";
  #listeners = new Listeners();
  #poller = new Poller(() => this.#ask(), PACE);

  /** @param {() => void} listener */
  onChange(listener) {
    return this.#listeners.add(listener);
  }

  run() {
    return this.#poller.run();
  }

  /** Asks at once, as after a change. */
  now() {
    return this.#ask();
  }

  async #ask() {
    if (isHidden()) return true;
    const before = JSON.stringify(this);
    const [receivers, mutes] = await Promise.allSettled([api.receivers(), api.mutes()]);
    // An old answer would be a false claim. The pages report an absent node or store by other means.
    this.receivers = receivers.status === "fulfilled" ? receivers.value : null;
    this.mutes = mutes.status === "fulfilled" ? mutes.value : [];
    this.trouble = receivers.status === "rejected" ? receivers.reason.message : "";
    if (JSON.stringify(this) !== before) this.#listeners.tell();
    return this.trouble === "";
  }
}

export const reach = new Reach();
