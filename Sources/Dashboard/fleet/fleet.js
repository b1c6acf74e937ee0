// The page's model of the fleet: each device with the newest row of each metric.

import { names } from "../live/names.js";

/** Number of values kept for each series' sparkline. */
const TRAIL_MAX = 32;
/** A device stays sorted among the anomalous ones this long after an anomaly, so that the list does not jump. */
const ALARM_STAYS_MILLISECONDS = 15000;

const RESULTS = new Set(["normal", "anomaly", "learning", "unscored"]);
/** The model in the verdict on a value that is no measurement. */
const ERROR_MODEL = "sensor-error@";

export class Device {
  id;
  /** @type {Map<string, MetricRow>} */
  metrics = new Map();
  time = 0;
  isSilent = false;
  isAnomalous = false;
  isLearning = false;
  /** The device's owner did not respond, so the page shows the last known values. */
  isUnanswered = false;
  alarmedAt = -Infinity;
  /** Incremented on every change. */
  revision = 0;
  round = 0;
  #lastType = "";

  /** @param {string} id */
  constructor(id) {
    this.id = id;
  }

  /**
   * @param {LatestMetric} metric
   * @param {number} now
   * @param {number} round the number of the current snapshot
   * @param {boolean} isWhole whether the metric comes from that snapshot, which may be slightly old
   * @returns {boolean} whether the row changed
   */
  take(metric, now, round, isWhole) {
    const time = Date.parse(metric.timestamp);
    if (!Number.isFinite(time)) return false;
    let row = this.metrics.get(metric.type);
    // A reading streamed since the last snapshot wins over this snapshot. Otherwise the snapshot wins even if it is
    // older, as after a deletion or a device clock that was ahead.
    const isLate = row !== undefined && (isWhole ? row.round === round && time <= row.time : time < row.time);
    if (row && isWhole) this.#confirm(row, metric, now, round);
    // A silence always comes after its reading, and a hidden tab learns of it only from a snapshot.
    if (isLate && !(metric.silent && time === row?.time)) return false;
    if (row && time === row.time && sameVerdict(row, metric)) return false;
    if (!row) {
      row = /** @type {MetricRow} */ ({ type: metric.type, time: -Infinity, isLearning: false, trail: /** @type {number[]} */ ([]) });
      this.#add(row);
    }
    row.seen = round;
    if (!isWhole) row.round = round;
    if (time < row.time) row.trail = [];
    row.model = typeof metric.model === "string" ? metric.model : "none";
    row.isError = row.model.startsWith(ERROR_MODEL);
    if (metric.learns_until) row.isLearning = true;
    if (time !== row.time && !row.isError) {
      row.trail.push(metric.value);
      if (row.trail.length > TRAIL_MAX) row.trail.shift();
    }
    row.time = time;
    row.value = metric.value;
    row.result = RESULTS.has(metric.result) ? metric.result : "unscored";
    row.confidence = metric.confidence;
    row.score = metric.score;
    row.isSilent = metric.silent === true;
    row.finding = metric.finding;
    row.expected = range(metric.expected);
    this.judge(now);
    return true;
  }

  /**
   * Only a snapshot ends a series' learning, because the stream leaves `learns_until` out of some readings.
   * @param {MetricRow} row
   * @param {LatestMetric} metric
   * @param {number} now
   * @param {number} round
   */
  #confirm(row, metric, now, round) {
    row.seen = round;
    if (row.isLearning === Boolean(metric.learns_until)) return;
    row.isLearning = !row.isLearning;
    this.judge(now);
  }

  /**
   * Inserts a row, keeping the node's order by type.
   * @param {MetricRow} row
   */
  #add(row) {
    if (row.type > this.#lastType) {
      this.#lastType = row.type;
      this.metrics.set(row.type, row);
      return;
    }
    const rows = [...this.metrics.values(), row].sort((one, other) => (one.type < other.type ? -1 : 1));
    this.metrics = new Map(rows.map((one) => [one.type, one]));
  }

  /** @param {number} now */
  isLatelyAnomalous(now) {
    return this.isAnomalous || now - this.alarmedAt < ALARM_STAYS_MILLISECONDS;
  }

  /** @param {number} now */
  judge(now) {
    this.isSilent = true;
    this.isAnomalous = false;
    this.isLearning = false;
    this.time = 0;
    for (const row of this.metrics.values()) {
      this.time = Math.max(this.time, row.time);
      if (!row.isSilent) this.isSilent = false;
      if (row.result === "anomaly") this.isAnomalous = true;
      if (row.result === "learning" || row.isLearning) this.isLearning = true;
    }
    if (this.isAnomalous) this.alarmedAt = now;
    this.revision += 1;
  }
}

/** @param {MetricRow} row @param {LatestMetric} metric */
function sameVerdict(row, metric) {
  const expected = range(metric.expected);
  return (metric.silent === true) === row.isSilent && metric.result === row.result && (expected === null || (row.expected?.[0] === expected[0] && row.expected[1] === expected[1]));
}

/** @param {number[]} [expected] */
function range(expected) {
  if (!Array.isArray(expected) || expected.length !== 2) return null;
  const [low, high] = expected;
  return Number.isFinite(low) && Number.isFinite(high) && low <= high ? expected : null;
}

export class Fleet {
  /** @type {Map<string, Device>} */
  #devices = new Map();
  /** @type {Device[]} Devices by id, sorted again after additions or removals. */
  #order = [];
  #isSorted = true;
  #round = 0;
  /** @type {Map<string, number>} Number of devices for each metric type. */
  types = new Map();

  get size() {
    return this.#devices.size;
  }

  /** @param {string} id */
  get(id) {
    return this.#devices.get(id);
  }

  get devices() {
    return this.#devices.values();
  }

  /**
   * Applies one batch of a snapshot. `endRound` follows the last batch.
   * @param {LatestDevice[]} devices
   * @param {number} now
   * @param {RowListener} [changed]
   */
  takeDevices(devices, now, changed) {
    for (const answer of devices) {
      const device = this.#known(answer.device_id);
      device.round = this.#round;
      if (device.isUnanswered) {
        device.isUnanswered = false;
        device.revision += 1;
      }
      for (const metric of answer.metrics) this.#take(device, metric, now, true, changed);
      for (const row of [...device.metrics.values()]) if (row.seen !== this.#round) this.#forget(device, row.type, now);
    }
  }

  /**
   * Removes devices missing from the snapshot. If it is partial, they are only marked as unanswered.
   * @param {boolean} isPartial
   * @param {number} now
   */
  endRound(isPartial, now) {
    for (const device of this.#devices.values()) {
      if (device.round === this.#round) continue;
      if (isPartial) {
        device.isUnanswered = true;
        device.revision += 1;
        continue;
      }
      for (const type of [...device.metrics.keys()]) this.#forget(device, type, now);
      this.#devices.delete(device.id);
      this.#isSorted = false;
    }
    this.#round += 1;
  }

  /** @param {LiveReading[]} readings @param {number} now @param {RowListener} [changed] */
  takeReadings(readings, now, changed) {
    for (const reading of readings) {
      const device = this.#known(reading.device_id);
      // Keep the device even if a snapshot in flight was taken before its first reading.
      device.round = this.#round;
      device.isUnanswered = false;
      this.#take(device, reading, now, false, changed);
    }
  }

  /**
   * @param {Device} device
   * @param {LatestMetric} metric
   * @param {number} now
   * @param {boolean} isWhole
   * @param {RowListener} [changed]
   */
  #take(device, metric, now, isWhole, changed) {
    const isNew = !device.metrics.has(metric.type);
    if (!device.take(metric, now, this.#round, isWhole)) return;
    if (isNew) this.types.set(metric.type, (this.types.get(metric.type) ?? 0) + 1);
    changed?.(device, /** @type {MetricRow} */ (device.metrics.get(metric.type)));
  }

  /** @param {Device} device @param {string} type @param {number} now */
  #forget(device, type, now) {
    device.metrics.delete(type);
    device.judge(now);
    const left = (this.types.get(type) ?? 1) - 1;
    if (left > 0) this.types.set(type, left);
    else this.types.delete(type);
  }

  /** @param {string} id */
  #known(id) {
    let device = this.#devices.get(id);
    if (!device) {
      device = new Device(id);
      device.round = this.#round;
      this.#devices.set(id, device);
      this.#isSorted = false;
    }
    return device;
  }

  /** @param {Iterable<Device>} devices */
  counts(devices = this.#devices.values()) {
    const counts = { all: 0, online: 0, anomaly: 0, learning: 0, silent: 0 };
    for (const device of devices) {
      counts.all += 1;
      if (device.isSilent) counts.silent += 1;
      else counts.online += 1;
      if (device.isAnomalous) counts.anomaly += 1;
      if (device.isLearning) counts.learning += 1;
    }
    return counts;
  }

  /**
   * @param {DeviceFilter} filter
   * @param {number} now
   * @returns {Device[]} anomalous devices first, then by id
   */
  select({ state, type, words, place }, now) {
    if (!this.#isSorted) {
      this.#order = [...this.#devices.values()].sort((one, other) => (one.id < other.id ? -1 : 1));
      this.#isSorted = true;
    }
    const test = tests[state] ?? tests.all;
    /** @type {Device[]} */
    const alarmed = [];
    /** @type {Device[]} */
    const calm = [];
    for (const device of this.#order) {
      if (!test(device)) continue;
      if (type && !device.metrics.has(type)) continue;
      if (place && !names.inPlace(device.id, place)) continue;
      if (words && !names.matches(device.id, words, device.metrics.keys())) continue;
      (device.isLatelyAnomalous(now) ? alarmed : calm).push(device);
    }
    return alarmed.concat(calm);
  }
}

/** @type {Record<string, (device: Device) => boolean>} */
const tests = {
  all: () => true,
  online: (device) => !device.isSilent,
  silent: (device) => device.isSilent,
  anomaly: (device) => device.isAnomalous,
  learning: (device) => device.isLearning,
};
