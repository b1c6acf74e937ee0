// Finds the devices whose series of one metric move together at a like size.

const STEPS = 96;
/** A series needs readings in this share of the steps. */
const COVERED_MIN = 0.4;
/** Two series are alike if their distance is below this part of how far each swings. */
const DISTANCE_MAX = 0.25;

/**
 * Returns the values at even steps, by straight lines between the readings, and NaN outside them.
 * @param {StoredPoint[]} points @param {number} from @param {number} to
 */
function resampled(points, from, to) {
  const times = points.map(({ timestamp }) => Date.parse(timestamp));
  let next = 0;
  return Array.from({ length: STEPS }, (_, step) => {
    const time = from + ((to - from) * step) / STEPS;
    while (times[next] < time) next += 1;
    if (next === 0 || next === times.length) return NaN;
    const [before, after] = [points[next - 1].value, points[next].value];
    return before + ((after - before) * (time - times[next - 1])) / (times[next] - times[next - 1]);
  });
}

/** @param {number[]} values */
const mean = (values) => values.reduce((sum, value) => sum + value, 0) / values.length;
/** @param {number[]} values @param {number} centre */
const spread = (values, centre) => Math.sqrt(mean(values.map((value) => (value - centre) ** 2)));

/** @param {number[]} one @param {number[]} other */
function areAlike(one, other) {
  const steps = [...one.keys()].filter((step) => Number.isFinite(one[step] + other[step]));
  const swings = [one, other].map((values) => steps.map((step) => values[step])).map((values) => spread(values, mean(values)));
  return steps.length >= COVERED_MIN * STEPS && spread(steps.map((step) => one[step] - other[step]), 0) < DISTANCE_MAX * Math.min(...swings);
}

/**
 * @param {{device_id: string, points: StoredPoint[]}[]} series of one metric
 * @returns {string[][]} the devices of each group
 */
export function alike(series) {
  const times = series.flatMap(({ points }) => [points[0], points[points.length - 1]]).map((point) => Date.parse(point?.timestamp)).filter(Number.isFinite);
  /** @type {{values: number[], ids: string[]}[]} */
  const groups = [];
  for (const { device_id, points } of series) {
    const values = resampled(points, Math.min(...times), Math.max(...times));
    const group = groups.find((one) => areAlike(one.values, values));
    if (group) group.ids.push(device_id);
    else groups.push({ values, ids: [device_id] });
  }
  return groups.map(({ ids }) => ids);
}
