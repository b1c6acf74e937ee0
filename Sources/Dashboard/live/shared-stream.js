// One stream for all visible tabs: the leader reads it and relays it to the others (docs/develop/decisions/0021).

import { Election } from "./election.js";
import { Stream } from "./stream.js";

/** Change the number when `TabMessage` changes, because tabs of two releases may be open together. */
const CHANNEL = "starling.stream.1";

/** @param {string} id the tab that stops following, whose successor then need not wait for a timeout */
export function announceLeaving(id) {
  const channel = new BroadcastChannel(CHANNEL);
  channel.postMessage({ left: id });
  channel.close();
}

export class SharedStream {
  /** The state of the leader's stream. It stays while the leader changes, which is no failure of the node. */
  isOpen = false;
  failures = 0;
  #listener;
  #election;
  #channel = new BroadcastChannel(CHANNEL);
  /** @type {Stream | null} */
  #stream = null;
  /** @type {string | null} */
  #lastID = null;
  /** The tab whose open stream this tab last followed. */
  #source = "";

  /** @param {string} id @param {SharedStreamListener} listener */
  constructor(id, listener) {
    this.#listener = listener;
    this.#election = new Election(id);
    this.#channel.addEventListener("message", ({ data }) => this.#hear(data));
  }

  tick() {
    this.#election.tick();
    if (this.#election.isLeader && !this.#stream) {
      this.#stream = new Stream((events) => this.#relay(events), this.#lastID);
      this.#stream.run();
    }
    this.#relay(null);
  }

  stop() {
    this.#stream?.stop();
    this.#channel.close();
  }

  /** @param {StreamEvent[] | null} events */
  #relay(events) {
    const { claim } = this.#election;
    if (!claim) return;
    const relayed = { claim, state: this.#stream?.state ?? null, events };
    this.#channel.postMessage(relayed);
    this.#take(relayed);
  }

  /** @param {TabMessage} message */
  #hear(message) {
    if ("left" in message) return this.#election.left(message.left);
    if (!this.#election.hear(message.claim)) return;
    this.#stream?.stop();
    this.#stream = null;
    this.#take(message);
  }

  /** @param {Relayed} relayed */
  #take({ claim, state, events }) {
    if (!state) return;
    // The node resends what a stream missed after its last event. A new leader may be ahead of this tab, though.
    if (state.isOpen && (claim.id !== this.#source || (!this.isOpen && this.#lastID === null))) {
      this.#source = claim.id;
      this.#listener.missed();
    }
    const isChanged = state.isOpen !== this.isOpen || state.failures !== this.failures;
    [this.isOpen, this.failures, this.#lastID] = [state.isOpen, state.failures, state.lastID];
    if (isChanged) this.#listener.state();
    if (events) this.#listener.events(events);
  }
}
