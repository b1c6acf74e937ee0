// The choices of what a limit applies to, as seen from one device.

import { names } from "../live/names.js";
import { hasSomePlaces } from "../live/session.js";
import { isolated } from "../parts/format.js";
import { t } from "../words/language.js";
import { conversionOf, groupText, hasWildcard, newLimit } from "./limits.js";

/**
 * `change` holds the members that the choice sets. `hasPattern` says whether the person types the devices' pattern.
 * @typedef {{value: string, text: string, change: Partial<ValueLimit>, hasPattern?: boolean}} Scope
 */

/** @param {string} place @returns {string[]} the whole plant as "", then the places that lead down to this one */
const pathTo = (place) => ["", ...(place ? place.split("/").map((_, index, levels) => levels.slice(0, index + 1).join("/")) : [])];

/** @param {string} text @param {string | null | undefined} place */
const within = (text, place) => (place ? t`${text} in ${isolated(place)}` : text);

/** @param {string} id @param {string} type @param {ValueLimit} limit @returns {Scope[]} the first leaves the limit as it is */
export function scopesOf(id, type, limit) {
  const places = pathTo(names.place(id));
  const isAllowed = (/** @type {string} */ place) => place !== "" || !hasSomePlaces();
  // With other devices the same numbers could be in another unit.
  const isConverted = Boolean(conversionOf(limit, type));
  if (!hasWildcard(limit.devices)) {
    const own = { value: "same", text: t("this device"), change: {} };
    if (isConverted) return [own];
    const kind = names.kind(id);
    const alike = (kind ? places.filter(isAllowed) : []).map((place) => ({ value: `kind:${place}`, text: within(groupText({ devices: "*", kind }), place), change: { devices: "*", kind, place } }));
    return [own, ...alike, { value: "pattern", text: t("devices with similar ids"), change: {}, hasPattern: true }];
  }
  const fresh = newLimit(id, type);
  const exception = { id: fresh.id, instead_of: limit.id };
  const depth = pathTo(limit.place ?? "").length - 1;
  const inner = isConverted ? [] : places.slice(depth + 1);
  const outer = isConverted || !limit.kind ? [] : places.slice(0, depth).filter(isAllowed);
  return [
    { value: "same", text: within(groupText(limit), limit.place), change: {}, hasPattern: !limit.kind || limit.devices !== "*" },
    { value: "one", text: t("only for this one"), change: { ...exception, type: fresh.type, devices: fresh.devices, kind: undefined, place: undefined } },
    ...inner.map((place) => ({ value: `only:${place}`, text: t`only for those in ${isolated(place)}`, change: { ...exception, place } })),
    ...outer.map((place) => ({ value: `kind:${place}`, text: within(groupText(limit), place), change: { place } })),
  ];
}
