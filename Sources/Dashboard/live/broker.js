// Follows the connection to the MQTT broker while a page shows it.

import { t } from "../words/language.js";
import { mqtt } from "./api.js";

const EVERY_MILLISECONDS = 4000;
const WITHOUT_BROKER_MILLISECONDS = 60000;

export class BrokerWatch {
  /** @type {Broker | null} Null while unknown, and without a broker. */
  view = null;
  #dueAt = 0;
  #changed;

  /** @param {() => void} changed */
  constructor(changed) {
    this.#changed = changed;
  }

  /** Asks with the next tick, because the broker has just changed. */
  now() {
    this.#dueAt = 0;
  }

  async tick() {
    if (performance.now() < this.#dueAt) return;
    this.#dueAt = Infinity;
    // After a failure the former answer stays. The page reports a node that does not answer elsewhere.
    const view = await mqtt().catch(() => this.view);
    this.#dueAt = performance.now() + (view?.enabled === false ? WITHOUT_BROKER_MILLISECONDS : EVERY_MILLISECONDS);
    this.view = view?.enabled ? view : null;
    this.#changed();
  }

  /** One sentence for the first screen, or nothing while all readings arrive. */
  get trouble() {
    const readers = this.view?.readers ?? [];
    if (readers.some(({ state }) => state === "disconnected")) return t("The MQTT broker is not connected, so its devices are not heard.");
    if (readers.some(({ state }) => state === "paused")) return t("Readings are waiting at the MQTT broker.");
    return readers.some(({ trouble }) => trouble.length > 0) ? t("The MQTT connection needs attention.") : "";
  }
}
