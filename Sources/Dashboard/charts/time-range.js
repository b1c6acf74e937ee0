// The time range shared by a page's charts: either a preset that follows the clock, or a fixed range.

const MINUTE = 60000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
/** @type {[string, number][]} */
export const PRESETS = [
  ["15 min", 15 * MINUTE],
  ["1 h", HOUR],
  ["6 h", 6 * HOUR],
  ["24 h", DAY],
  ["7 d", 7 * DAY],
  ["30 d", 30 * DAY],
];
const SHORTEST = 5000;
/** @type {Reach} That of a device's page, and that of a comparison. */
export const MONTH = { presets: PRESETS, longest: 31 * DAY };
/** @type {Reach} */
export const YEARS = { presets: [...PRESETS.slice(1), ["1 y", 365 * DAY]], longest: 3660 * DAY };
/** Nodes accept no timestamps before 2000. */
const EARLIEST = Date.UTC(2000, 0, 1);
/** The range extends this fraction past the present, so that the newest point is visible. */
const AHEAD_SHARE = 0.02;

/**
 * Returns a preset's name in an address, such as `7d`.
 * @param {string} text
 */
const keyOf = (text) => text.replace(" ", "");

/**
 * Returns the length of the shortest preset that covers `length`, or of the longest.
 * @param {number} length
 */
export const presetFor = (length) => (PRESETS.find((one) => one[1] >= length) ?? PRESETS[PRESETS.length - 1])[1];

/**
 * Reads epoch milliseconds or an RFC 3339 time.
 * @param {string | null} text
 */
const instant = (text) => (/^[\d.]+$/.test(text ?? "") ? Number(text) : Date.parse(text ?? ""));

export class TimeRange {
  from = 0;
  to = 0;
  /** @type {number | null} The range's length while it follows the clock, otherwise null. */
  following = PRESETS[0][1];
  /** The preset that a reset goes back to. */
  #preset = PRESETS[0][1];
  /** Up to this time a fixed range may reach into the future, for a forecast. */
  #horizon = 0;

  reach;

  /** @param {number} now @param {number} from @param {number} to */
  constructor(now, from, to, reach = MONTH) {
    this.reach = reach;
    if (!this.fix(from, to, now)) this.reset(now);
  }

  /**
   * @param {number} from @param {number} to @param {number} now
   * @returns {boolean} whether the times are a usable range
   */
  fix(from, to, now) {
    if (!(from >= EARLIEST && to <= now + MONTH.longest && to - from >= SHORTEST)) return false;
    this.following = null;
    this.#set(from, to, now);
    return true;
  }

  /** The range as parameters of an address. A fixed range keeps the preset that a reset goes back to. */
  get query() {
    const isFixed = this.following === null;
    const range = keyOf(this.reach.presets.find((one) => one[1] === this.#preset)?.[0] ?? "");
    return { range, from: isFixed ? String(this.from) : "", to: isFixed ? String(this.to) : "" };
  }

  /**
   * @param {URLSearchParams} query @param {number} now
   * @returns {boolean} whether the address names a range
   */
  read(query, now) {
    this.#horizon = instant(query.get("horizon")) || 0;
    const preset = this.reach.presets.find(([text]) => keyOf(text) === query.get("range"));
    if (preset) this.follow(preset[1], now);
    return this.fix(instant(query.get("from")), instant(query.get("to")), now) || preset !== undefined;
  }

  /** @param {number} now */
  reset(now) {
    this.follow(this.#preset, now);
  }

  /** @param {number} length @param {number} now */
  follow(length, now) {
    this.#preset = length;
    this.following = length;
    this.tick(now);
  }

  /**
   * @param {number} now
   * @returns {boolean} whether it moved
   */
  tick(now) {
    if (this.following === null) return false;
    this.to = now + this.following * AHEAD_SHARE;
    this.from = now - this.following;
    return true;
  }

  /** @param {number} from @param {number} to @param {number} now */
  choose(from, to, now) {
    const length = this.to - this.from;
    this.following = null;
    this.#set(this.from + from * length, this.from + to * length, now);
  }

  /**
   * @param {number} factor
   * @param {number | null} at the share of the range that stays in place. Null means the middle, or the end of a range
   * that reaches the present, where an ongoing alarm is.
   * @param {number} now
   */
  zoom(factor, at, now) {
    at ??= this.following !== null || this.to >= now ? 1 : 0.5;
    const length = this.to - this.from;
    const wanted = Math.min(this.reach.longest, Math.max(SHORTEST, length * factor));
    const centre = this.from + at * length;
    const from = centre - at * wanted;
    this.following = null;
    this.#set(from, from + wanted, now);
  }

  /** @param {number} share @param {number} now */
  pan(share, now) {
    const step = share * (this.to - this.from);
    this.following = null;
    this.#set(this.from + step, this.to + step, now);
  }

  /** @param {number} from @param {number} to @param {number} now */
  #set(from, to, now) {
    const length = Math.min(this.reach.longest, Math.max(SHORTEST, to - from));
    this.to = Math.round(Math.min(to, Math.max(this.#horizon, now + length * AHEAD_SHARE)));
    this.from = this.to - Math.round(length);
  }
}
