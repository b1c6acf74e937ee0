// Decides which of a browser's visible tabs holds the stream. It uses neither clock nor channel.

/** A leader that misses this many ticks has crashed or hangs. Counting ticks makes a computer's sleep harmless. */
const QUIET_TICKS_MAX = 12;
/** A new tab listens this long for a leader. */
const LISTENING_TICKS = 2;

export class Election {
  #id;
  /** @type {Claim} The strongest claim so far. */
  #best = { term: 0, id: "" };
  #ticksLeft = LISTENING_TICKS;
  /** True once this tab's claim has stood for a tick, so that tabs that claim together open only one stream. */
  isLeader = false;

  /** @param {string} id unique among the tabs */
  constructor(id) {
    this.#id = id;
  }

  /** The claim that this tab must repeat on every tick, or null if it follows. */
  get claim() {
    return this.#best.id === this.#id ? this.#best : null;
  }

  tick() {
    if (!this.claim && --this.#ticksLeft > 0) return;
    this.isLeader = this.claim !== null;
    // The term rises with every tick, so a new tab that is slow to listen unseats no leader.
    this.#best = { term: this.#best.term + 1, id: this.#id };
  }

  /**
   * A later term wins, so a leader that wakes up yields to its successor.
   * @param {Claim} claim
   * @returns {boolean} whether the sender is the leader
   */
  hear(claim) {
    const best = this.#best;
    if (claim.term < best.term || (claim.term === best.term && claim.id < best.id)) return false;
    this.#best = claim;
    this.#ticksLeft = QUIET_TICKS_MAX;
    this.isLeader = false;
    return true;
  }

  /** @param {string} id a tab that was hidden or closed */
  left(id) {
    if (id === this.#best.id) this.#ticksLeft = 0;
  }
}
