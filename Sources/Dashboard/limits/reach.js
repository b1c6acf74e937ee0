// Which limits concern a place, and on which device's page each can be changed.

import { deviceOf } from "../device/limits.js";
import { coverage } from "../device/requests.js";
import { kindKey, names } from "../live/names.js";

/** @param {string} inner @param {string} outer every place lies within the empty one */
const isWithin = (inner, outer) => !outer || `${inner}/`.toLowerCase().startsWith(`${outer}/`.toLowerCase());

/**
 * Whether a limit can cover nothing outside the place.
 * @param {ValueLimit} limit
 * @param {string} place
 */
export function belongsTo(limit, place) {
  const id = deviceOf(limit);
  return id ? names.inPlace(id, place) : isWithin(limit.place ?? "", place);
}

/**
 * The place's own limits, and the wider ones that cover one of its devices. If the node does not say, a wider one is listed.
 * @param {ValueLimit[]} limits
 * @param {string} place
 */
export async function limitsIn(limits, place) {
  /** @param {ValueLimit} limit */
  const concerns = async (limit) => belongsTo(limit, place) || (!deviceOf(limit) && isWithin(place, limit.place ?? "") && (await coverage({ ...limit, place }))?.devices !== 0);
  const answers = await Promise.all(limits.map(concerns));
  return limits.filter((_, index) => answers[index]);
}

/**
 * A device of the place that shows this limit, and has no exception to it.
 * @param {ValueLimit} limit
 * @param {ValueLimit[]} all
 * @param {Iterable<Device>} devices
 * @param {string} place
 * @returns {string} empty if it takes a pattern to find one, which only the node matches
 */
export function exampleOf(limit, all, devices, place) {
  if (limit.devices !== "*") return deviceOf(limit);
  const exceptions = all.filter((one) => one.instead_of === limit.id);
  /** @param {ValueLimit} one @param {string} id */
  const selects = (one, id) => [id, ""].includes(deviceOf(one)) && names.inPlace(id, one.place ?? "") && (!one.kind || kindKey(one.kind) === kindKey(names.kind(id)));
  for (const { id, metrics } of devices) {
    if (metrics.has(limit.type) && names.inPlace(id, place) && selects(limit, id) && !exceptions.some((one) => selects(one, id))) return id;
  }
  return "";
}
