// Groups devices by place, and orders them by name.

import { devicesOf, isActive } from "../alarms/facts.js";
import { alarms } from "../live/alarms.js";
import { names } from "../live/names.js";
import { placeAddress } from "../parts/address.js";
import { counted } from "../parts/format.js";
import { t } from "../words/language.js";

export class Grouping {
  #compare = new Intl.Collator(undefined, { numeric: true }).compare;
  /** @type {Map<string, {group: PlaceGroup, byName: Device[]}>} Kept between calls, because comparing names is slow. */
  #places = new Map();
  #revision = -1;

  /**
   * Within a place, devices with an alarm come first, then those with an unusual reading.
   * @param {Device[]} devices
   * @param {number} now
   * @returns {PlaceGroup[]} a place keeps its object from call to call
   */
  group(devices, now) {
    if (this.#revision !== names.revision) this.#places.clear();
    this.#revision = names.revision;
    /** @type {Map<string, Set<Device>>} */
    const members = new Map([...names.places(), ""].map((place) => [place, new Set()]));
    for (const device of devices) members.get(names.place(device.id))?.add(device);
    const alarmed = new Set(alarms.list.filter(isActive).flatMap(devicesOf));
    return [...members].filter(([, own]) => own.size > 0).map(([place, own]) => {
      const { group, byName } = this.#sorted(place, own);
      /** @type {Device[][]} */
      const ranks = [[], [], []];
      for (const device of byName) ranks[alarmed.has(device.id) ? 0 : device.isLatelyAnomalous(now) ? 1 : 2].push(device);
      return Object.assign(group, { devices: ranks[0].concat(ranks[1], ranks[2]), alarmed: ranks[0].length });
    });
  }

  /** @param {string} place @param {Set<Device>} own */
  #sorted(place, own) {
    const title = place || (names.places().length > 0 ? t("No place") : "");
    const entry = this.#places.get(place) ?? { group: { place, title, devices: [], alarmed: 0 }, byName: [] };
    this.#places.set(place, entry);
    entry.byName = entry.byName.filter((device) => own.has(device));
    if (entry.byName.length < own.size) {
      entry.byName = [...new Set([...entry.byName, ...own])].sort((one, other) => this.#compare(names.device(one.id), names.device(other.id)));
    }
    return entry;
  }
}

/** @param {PlaceGroup} group */
export const summaryOf = ({ devices, alarmed }) => counted(devices.length, "device") + (alarmed > 0 ? `, ${counted(alarmed, "with an alarm", "with alarms")}` : "");

/**
 * Links to the place's page. Devices without one link to the page that assigns places.
 * @param {PlaceGroup} group
 */
export const addressOf = ({ place }) => (place ? placeAddress(place) : "#/names");
