// Where the line of a chart breaks. The node says that for long pauses, so a chart has the gaps of the monthly log.

import { list, query, time } from "../live/api.js";

/** The node lists at most so many gaps, and none within a pause of this length unless a person has set one. */
const LISTED_MAX = 1000;
const LISTED_MILLISECONDS_MIN = 300000;
/** The points of a downsampled series can be this many times further apart than on average. */
const UNEVEN_TIMES = 8;
/** Without the node's word, a pause longer than this many median intervals is a gap. */
const GAP_STEPS = 8;
const GAP_MILLISECONDS_MIN = 20000;
/** It must also exceed this multiple of the range divided by the number of points. */
const GAP_SHARES = 4;
/** At least this share of a downsampled series is spread over its whole time. The rest may be the anomalies of one hour. */
const SPREAD_SHARE_MIN = 1 / 3;

/**
 * Asks the node, unless no pause between the points is long enough to matter.
 * @param {string} device @param {string} type
 * @param {{x: number}[]} points as stored, oldest first
 * @param {number} pointsMax how many were asked for
 * @returns {Promise<KnownGaps | null>} null also if the node does not say
 */
export async function askGaps(device, type, points, pointsMax) {
  if (points.length < 2) return null;
  const [from, to] = [points[0].x, points[points.length - 1].x];
  const shortest = Math.max(LISTED_MILLISECONDS_MIN, ((to - from) / pointsMax) * UNEVEN_TIMES);
  if (!points.some((point, place) => place > 0 && point.x - points[place - 1].x > shortest)) return null;
  /** @param {any} gap @returns {gap is {from: string, to: string}} */
  const isGap = (gap) => typeof gap?.from === "string" && typeof gap.to === "string";
  const found = await list(`/history/gaps${query({ device_id: device, type, from: time(from), to: time(to) })}`, isGap).catch(() => null);
  if (!found) return null;
  const spans = found.map((gap) => ({ from: Date.parse(gap.from), to: Date.parse(gap.to) }));
  return { from, to: spans.length < LISTED_MAX ? to : spans[spans.length - 1].to, shortest, spans };
}

/**
 * Inserts a gap into each pause for much of which no value held. Brief pauses, and those of live readings, go by the points alone.
 * @param {LinePoint[]} points
 * @param {number} length
 * @param {KnownGaps | null} [known]
 * @param {number} shift the milliseconds by which the points were moved forward
 */
export function withGaps(points, length, known = null, shift = 0) {
  if (points.length < 2) return points;
  const steps = points.slice(1).map((point, place) => point.x - points[place].x);
  const usual = [...steps].sort((one, other) => one - other)[Math.floor(steps.length / 2)];
  const spread = Math.max(points.filter((point) => !point.isAnomaly).length, points.length * SPREAD_SHARE_MIN);
  const longest = Math.max(GAP_MILLISECONDS_MIN, usual * GAP_STEPS, (length / spread) * GAP_SHARES);
  /** @param {number} from @param {number} to */
  function isGap(from, to) {
    if (!known || from < known.from || to > known.to || to - from <= known.shortest) return to - from > longest;
    const missing = known.spans.reduce((sum, span) => sum + Math.max(0, Math.min(to, span.to) - Math.max(from, span.from)), 0);
    return missing >= Math.min(known.shortest, (to - from) / 2);
  }
  return points.flatMap((point, place) => (place > 0 && isGap(points[place - 1].x - shift, point.x - shift) ? [{ x: points[place - 1].x + 1, y: null }, point] : [point]));
}
