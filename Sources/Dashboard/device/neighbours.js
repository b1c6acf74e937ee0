// The other devices that a form offers.

import { names } from "../live/names.js";
import { isolated } from "../parts/format.js";

/** A longer list would stall a phone. */
const DEVICES_MAX = 1000;

/** @param {DeviceContext} context @returns {string[]} the other devices, those in the nearest places first */
export function neighbours({ site, id }) {
  const levels = names.place(id).split("/");
  const { compare } = new Intl.Collator(undefined, { numeric: true });
  /** @type {string[][]} */
  const rings = [[], ...levels.map(() => [])];
  for (const { id: other } of site.fleet.devices) {
    const own = names.place(other).split("/");
    const apart = levels.findIndex((level, index) => own[index] !== level);
    if (other !== id) rings[apart < 0 ? 0 : levels.length - apart].push(other);
  }
  return rings.flatMap((ring) => ring.slice(0, DEVICES_MAX).sort((one, other) => compare(deviceText(one), deviceText(other)))).slice(0, DEVICES_MAX);
}

/** @param {string} id */
export const deviceText = (id) => [names.place(id), names.device(id)].filter(Boolean).map(isolated).join(" · ");
