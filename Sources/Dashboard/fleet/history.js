// The points of every graph, saved in localStorage across reloads. The data is bounded, versioned and validated on
// load.

const KEY = "starling.history.2";
const FORMER_KEYS = ["starling.history.1"];
const POINTS_MAX = 120;
const SERIES_MAX = 400;
const DEVICES_MAX = 400;
const SAVE_EVERY_MILLISECONDS = 10000;
/** Number of series reserved for a device that the user opens. */
const ROOM = 20;
/** Minimum points saved for each series when the storage quota is full. */
const POINTS_MIN = 15;

export class History {
  /** @type {Map<string, Map<string, HistoryPoint[]>>} Points by device and type, oldest first. */
  #devices = new Map();
  #seriesCount = 0;
  #savedAt = 0;
  /** A hidden tab gains no points, and must not overwrite what a visible tab has saved. */
  #isChanged = false;
  #pointsKept = POINTS_MAX;
  #storage;

  /** @param {Storage | null} storage */
  constructor(storage) {
    this.#storage = storage;
    this.#load();
    this.#isChanged = false;
    for (const key of FORMER_KEYS) this.#storage?.removeItem?.(key);
  }

  /** @param {string} device @param {string} type */
  points(device, type) {
    return this.#devices.get(device)?.get(type) ?? [];
  }

  /** @param {string} device */
  types(device) {
    return [...(this.#devices.get(device)?.keys() ?? [])];
  }

  /** @param {string} device */
  has(device) {
    return this.#devices.has(device);
  }

  /**
   * Reserves room for a device that the user opened, evicting the oldest devices if necessary.
   * @param {string} device
   */
  makeRoom(device) {
    if (this.#devices.has(device)) return;
    while (this.#devices.size >= DEVICES_MAX || this.#seriesCount >= SERIES_MAX - ROOM) {
      const [oldest, series] = this.#devices.entries().next().value;
      this.#seriesCount -= series.size;
      this.#devices.delete(oldest);
    }
    this.#devices.set(device, new Map());
  }

  /**
   * @param {string} device
   * @param {string} type
   * @param {number} time
   * @param {number} value
   * @param {boolean} isAnomaly
   * @param {number[] | null} expected
   */
  add(device, type, time, value, isAnomaly, expected = null) {
    if (!Number.isFinite(time) || !Number.isFinite(value)) return;
    let series = this.#devices.get(device);
    if (!series) {
      if (this.#devices.size >= DEVICES_MAX) return;
      series = new Map();
      this.#devices.set(device, series);
    }
    let points = series.get(type);
    if (!points) {
      if (this.#seriesCount >= SERIES_MAX) return;
      points = [];
      series.set(type, points);
      this.#seriesCount += 1;
    }
    if (points.length > 0 && time <= points[points.length - 1][0]) return;
    const point = [time, value, isAnomaly ? 1 : 0];
    if (expected) point.push(short(expected[0]), short(expected[1]));
    points.push(point);
    this.#isChanged = true;
    if (points.length > POINTS_MAX) points.splice(0, points.length - POINTS_MAX);
  }

  /**
   * Evicts devices that have left the fleet until there is room again.
   * @param {(device: string) => boolean} isThere
   */
  makeRoomBeside(isThere) {
    for (const [device, series] of this.#devices) {
      if (this.#seriesCount < SERIES_MAX - ROOM && this.#devices.size < DEVICES_MAX) return;
      if (isThere(device)) continue;
      this.#seriesCount -= series.size;
      this.#devices.delete(device);
    }
  }

  /** @param {number} now */
  saveIfDue(now) {
    if (now - this.#savedAt >= SAVE_EVERY_MILLISECONDS) this.save(now);
  }

  /**
   * Prepends points older than the ones held.
   * @param {string} device
   * @param {string} type
   * @param {HistoryPoint[]} older
   */
  addBefore(device, type, older) {
    const points = this.#devices.get(device)?.get(type);
    if (!points) return;
    const first = points[0]?.[0] ?? Infinity;
    const room = POINTS_MAX - points.length;
    if (room > 0) points.unshift(...older.filter(([time]) => time < first).slice(-room));
    this.#isChanged = true;
  }

  /**
   * Inserts the points that the tab missed while it was hidden.
   * @param {string} device
   * @param {string} type
   * @param {HistoryPoint[]} missed
   */
  addBetween(device, type, missed) {
    const points = this.points(device, type);
    const held = new Set(points.map(([time]) => time));
    points.push(...missed.filter(([time]) => !held.has(time)));
    points.sort(([one], [other]) => one - other).splice(0, points.length - POINTS_MAX);
    this.#isChanged = true;
  }

  /**
   * Drops points newer than the series' latest reading. They remain after a deletion or a wrong clock.
   * @param {string} device
   * @param {string} type
   * @param {number} time
   */
  forgetAfter(device, type, time) {
    const points = this.#devices.get(device)?.get(type);
    while (points && points.length > 0 && points[points.length - 1][0] > time) points.pop();
  }

  /**
   * Saves the history, with fewer points if the quota is full. If storage fails entirely, nothing is saved.
   * @param {number} now
   */
  save(now) {
    if (!this.#isChanged) return;
    this.#isChanged = false;
    this.#savedAt = now;
    while (this.#storage) {
      try {
        this.#storage.setItem(KEY, this.#text());
        return;
      } catch {
        if (this.#pointsKept <= POINTS_MIN) return;
        this.#pointsKept = Math.max(POINTS_MIN, Math.floor(this.#pointsKept / 2));
      }
    }
  }

  #text() {
    const devices = [];
    for (const [device, series] of this.#devices) {
      devices.push([device, [...series].map(([type, points]) => [type, points.slice(-this.#pointsKept)])]);
    }
    return JSON.stringify(devices);
  }

  #load() {
    let devices;
    try {
      devices = JSON.parse(this.#storage?.getItem(KEY) ?? "[]");
    } catch {
      return;
    }
    if (!Array.isArray(devices)) return;
    for (const entry of devices) {
      if (!Array.isArray(entry) || typeof entry[0] !== "string" || !Array.isArray(entry[1])) continue;
      for (const series of entry[1]) {
        if (!Array.isArray(series) || typeof series[0] !== "string" || !Array.isArray(series[1])) continue;
        for (const point of series[1]) {
          if (!Array.isArray(point)) continue;
          const isExpected = Number.isFinite(point[3]) && Number.isFinite(point[4]);
          this.add(entry[0], series[0], point[0], point[1], point[2] === 1, isExpected ? [point[3], point[4]] : null);
        }
      }
    }
  }
}

/**
 * Rounds to seven significant digits to save storage.
 * @param {number} value
 */
function short(value) {
  return Number(value.toPrecision(7));
}

/** Returns localStorage, or null if it is disabled. */
export function storage() {
  try {
    return window.localStorage;
  } catch {
    return null;
  }
}
