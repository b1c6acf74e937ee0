// How a device and its metrics stand, from their newest readings and their alarms. Cards and list rows share it.

import { PRIORITIES, isActive, isOnMetric, withParts } from "../alarms/facts.js";
import { isUnusual } from "../device/events.js";
import { alarms } from "../live/alarms.js";
import { names } from "../live/names.js";
import { t } from "../words/language.js";

/** @param {Device} device */
export function conditionOf(device) {
  const own = alarms.ofDevice(device.id);
  const priority = own.find(isActive)?.priority ?? "none";
  if (device.isUnanswered) return { priority, word: "not answered" };
  if (own.some((alarm) => alarm.state === "shelved")) return { priority, word: t("under repair") };
  return { priority, word: device.isSilent ? "silent" : priority === "none" ? "online" : "alarm" };
}

/** @param {string} sort such as `high:Temperature` @returns {string} the name of its metric, or "" */
export const sortedMetric = (sort) => /^(?:high|low):(.*)/s.exec(sort)?.[1] ?? "";

/**
 * The metric that cards and rows show first.
 * @param {PlantChoice} choice
 */
export const chosenMetric = ({ sort, type }) => sortedMetric(sort) || type;

/** @param {string} id @param {string} type @param {string} chosen a metric's type or name */
export const isChosen = (id, type, chosen) => chosen !== "" && (type === chosen || names.metric(id, type) === chosen);

/**
 * Returns the metrics that fit on a card or row: alarmed ones by priority, then the one chosen in the filter.
 * @param {Device} device
 * @param {number} max
 * @param {string} chosen
 * @returns {ShownMetric[]}
 */
export function metricsOf(device, max, chosen) {
  const own = alarms.ofDevice(device.id).flatMap(withParts).filter((alarm) => isActive(alarm) && isOnMetric(alarm));
  // Single unusual readings come and go, so they change the order only if they would otherwise be out of sight.
  const isCrowded = device.metrics.size > max;
  const ranked = [...device.metrics.values()].map((row) => {
    const priority = own.find((alarm) => alarm.type === row.type)?.priority ?? "none";
    const calmRank = isChosen(device.id, row.type, chosen) ? 0 : isCrowded && isUnusual(row) ? 1 : 2;
    return { row, priority, rank: priority === "none" ? PRIORITIES.length + calmRank : PRIORITIES.indexOf(priority) };
  });
  ranked.sort((one, other) => one.rank - other.rank);
  return ranked.slice(0, max).map(({ row, priority }) => ({ row, priority, word: wordFor(row, priority) }));
}

/** @param {MetricRow} row @param {string} priority */
function wordFor(row, priority) {
  // The last verdict of a silent series is out of date.
  if (row.isSilent) return "silent";
  if (priority !== "none") return "alarm";
  if (isUnusual(row)) return "unusual";
  if (row.isError) return "sensor error";
  if (row.isLearning) return "learning";
  return { learning: "learning", unscored: "not checked" }[row.result] ?? "";
}

/**
 * Returns a text that changes whenever the device's card or row does.
 * @param {Device} device
 * @param {string} chosen
 */
export function stampOf(device, chosen) {
  return [device.revision, names.revision, chosen, ...alarms.ofDevice(device.id).flatMap(withParts).map((alarm) => `${alarm.rev}${alarm.state}`)].join();
}

/**
 * Sets the tick box of a card or a row.
 * @param {HTMLInputElement} box
 * @param {string} id
 * @param {Set<string>} selected
 */
export function showPick(box, id, selected) {
  if (box.checked !== selected.has(id)) box.checked = !box.checked;
  if (box.title !== names.device(id)) box.title = names.device(id);
}
