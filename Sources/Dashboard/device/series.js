// The data behind one chart: stored and live readings, episodes and the usual range.

import { askGaps } from "../charts/gaps.js";
import { alarms } from "../live/alarms.js";
import * as api from "../live/api.js";
import { explain } from "../parts/explain.js";
import { t } from "../words/language.js";
import { isSilence, isTogether, metricOf, timesOf } from "./events.js";
import { usual } from "./requests.js";

const EPISODES_MAX = 1000;
/** After this many live points were appended, the range is reloaded. */
const ADDED_MAX = 2000;
const RETRY_MILLISECONDS = 5000;
/** A live range is reloaded at this interval, or after this share of its length if that is longer. */
const RELOAD_MILLISECONDS = 30000;
const RELOAD_SHARE = 0.002;

/**
 * Downsamples to the lowest and the highest point of equal intervals, for when the node cannot.
 * @param {ChartPoint[]} points oldest first
 * @param {number} pointsMax
 */
function extremes(points, pointsMax) {
  if (points.length <= pointsMax) return points;
  const width = (points[points.length - 1].x - points[0].x + 1) / Math.floor(pointsMax / 2);
  /** @type {ChartPoint[][]} */
  const buckets = [];
  for (const point of points) {
    const index = Math.floor((point.x - points[0].x) / width);
    const [low, high] = buckets[index] ?? [point, point];
    buckets[index] = [point.y < low.y ? point : low, point.y > high.y ? point : high];
  }
  const kept = new Set(buckets.flat());
  return points.filter((point) => kept.has(point));
}

export class Series {
  /** @type {ChartPoint[]} Oldest first. */
  points = [];
  /** @type {KnownGaps | null} */
  gaps = null;
  /** @type {UsualSpan[]} */
  usual = [];
  /** When a new series will have learned what is usual; NaN once it has. */
  learnsUntil = NaN;
  /** Why the readings are incomplete; empty if they are not. */
  trouble = "";
  /** Why unusual readings may lack their marks; empty if they do not. */
  marksTrouble = "";
  isLoaded = false;
  /** @type {Episode[]} */
  #episodes = [];
  #added = 0;
  #round = 0;
  #dueAt = 0;
  #context;
  #type;

  /** @param {DeviceContext} context @param {string} type */
  constructor(context, type) {
    this.#context = context;
    this.#type = type;
  }

  get isDue() {
    return performance.now() >= this.#dueAt || this.#added > ADDED_MAX;
  }

  /**
   * @param {number} pointsMax
   * @param {() => void} onGaps is called when the gaps have come, which takes longer than the points
   * @returns {Promise<boolean>} false if a newer call superseded this one
   */
  async load(pointsMax, onGaps) {
    const round = ++this.#round;
    [this.#added, this.#dueAt] = [0, Infinity];
    const { id, site, range } = this.#context;
    const { from, to } = range;
    const pause = Math.max(RELOAD_MILLISECONDS, (to - from) * RELOAD_SHARE);
    const answers = await Promise.allSettled([
      api.history(id, this.#type, from, to, pointsMax),
      api.anomalies({ device: id, type: this.#type, from, to, limit: EPISODES_MAX }),
      usual(id, this.#type, from, range.following === null ? to : to + pause),
    ]);
    if (round !== this.#round) return false;
    const [found, episodes, ranges] = answers;
    if (episodes.status === "fulfilled") this.#episodes = episodes.value.filter((episode) => !isSilence(episode));
    this.marksTrouble = episodes.status === "rejected" ? episodes.reason.message : "";
    if (ranges.status === "fulfilled") [this.usual, this.learnsUntil] = [ranges.value.spans, ranges.value.learnsUntil];
    this.trouble = found.status === "rejected" && found.reason.status !== 404 ? found.reason.message : "";
    if (found.status === "fulfilled") this.points = this.#stored(found.value);
    else this.points = extremes(this.points.filter((point) => point.x >= from && point.x <= to), pointsMax);
    this.isLoaded = true;
    if (found.status === "fulfilled") this.#loadGaps(round, pointsMax, onGaps);
    this.#catchUp(Infinity);
    const hasFailed = answers.some((answer) => answer.status === "rejected" && answer.reason.status !== 404);
    const isLive = range.following !== null || to > site.feed.now;
    this.#dueAt = performance.now() + (hasFailed ? RETRY_MILLISECONDS : isLive ? pause : Infinity);
    return true;
  }

  /** @param {number} round @param {number} pointsMax @param {() => void} onGaps */
  async #loadGaps(round, pointsMax, onGaps) {
    const measured = this.points.filter((point) => point.error === undefined);
    const gaps = await askGaps(this.#context.id, this.#type, measured, pointsMax);
    if (round !== this.#round || gaps === this.gaps) return;
    this.gaps = gaps;
    onGaps();
  }

  /** @param {StoredPoint[]} stored @returns {ChartPoint[]} */
  #stored(stored) {
    const points = this.#points(stored.map((point) => [Date.parse(point.timestamp), point.value, Number(point.result === "anomaly")]));
    return points.map((point, place) => (stored[place].error ? { ...point, error: point.y } : point));
  }

  /**
   * Leaves readings unmarked if the finding was about the whole device. Only episodes tell the two apart, so while they
   * cannot be read, a mark needs a known alarm or episode of this metric.
   * @param {HistoryPoint[]} readings
   */
  #points(readings) {
    const together = this.#episodes.filter(isTogether).map(timesOf);
    const own = this.marksTrouble ? [...this.#episodes, ...alarms.ofDevice(this.#context.id)].filter((event) => !isSilence(event) && metricOf(event) === this.#type).map(timesOf) : null;
    /** @param {number} x @param {number[][]} spans */
    const isIn = (x, spans) => spans.some(([start, end]) => start <= x && x <= end);
    return readings.map(([x, y, anomaly]) => ({ x, y, isAnomaly: anomaly === 1 && !isIn(x, together) && (!own || isIn(x, own)) }));
  }

  /** @param {number} time */
  #isNext(time) {
    const { from, to, following } = this.#context.range;
    return time > (this.points.at(-1)?.x ?? from) && (time <= to || following !== null);
  }

  /**
   * Appends readings that the page heard but the store did not return, because it lags or is away.
   * @param {number} before
   */
  #catchUp(before) {
    const { site, id } = this.#context;
    this.points.push(...this.#points(site.history.points(id, this.#type).filter(([time]) => time < before && this.#isNext(time))));
  }

  /** @param {MetricRow} row @param {string} reason @returns {boolean} whether the line grew */
  take(row, reason) {
    if (!this.isLoaded || !this.#isNext(row.time)) return false;
    this.#catchUp(row.time);
    this.points.push({ x: row.time, y: row.value, isAnomaly: row.result === "anomaly" && !isTogether(row), reason, ...(row.isError && { error: row.value }) });
    this.#added += 1;
    return true;
  }

  /** @param {number} x */
  reasonAt(x) {
    const episode = this.#episodes.find((one) => timesOf(one)[0] <= x && x <= timesOf(one)[1]);
    return this.points.find((point) => point.x === x)?.reason || (episode ? t`at its worst: ${explain(episode)}` : "");
  }
}
