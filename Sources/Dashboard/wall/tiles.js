// Works out the tiles of the wall: one for each place, the worst first.

import { PRIORITIES, byUrgency, devicesOf, isActive, isDue, isMissing, isService, isSystem, isUnseen, subjectOf } from "../alarms/facts.js";
import { names } from "../live/names.js";
import { counted } from "../parts/format.js";
import { t } from "../words/language.js";

const TONES = [...PRIORITIES, "none", "good"];
const { compare } = new Intl.Collator(undefined, { numeric: true });

/**
 * @param {Iterable<Device>} devices
 * @param {Alarm[]} alarms
 * @param {string} place the tiles are the places directly below it
 * @returns {Tile[]}
 */
export function tilesOf(devices, alarms, place) {
  const depth = place ? place.split("/").length : 0;
  /** @type {Map<string, {devices: number, silent: number, alarms: Set<Alarm>}>} */
  const places = new Map();
  /** @param {string} key */
  const at = (key) => places.get(key) ?? places.set(key, { devices: 0, silent: 0, alarms: new Set() }).get(key);
  /** @param {string} id */
  const keyOf = (id) => names.place(id).split("/").slice(0, depth + 1).join("/");
  for (const { id, isSilent } of devices) {
    const own = names.inPlace(id, place) && at(keyOf(id));
    if (own) [own.devices, own.silent] = [own.devices + 1, own.silent + Number(isSilent)];
  }
  for (const alarm of alarms) {
    const ids = devicesOf(alarm);
    // No place begins with a slash.
    for (const key of ids.length === 0 ? ["/"] : ids.filter((id) => names.inPlace(id, place)).map(keyOf)) at(key)?.alarms.add(alarm);
  }
  return [...places]
    .map(([key, own]) => ({ place: key === "/" ? "" : key, name: key === "/" ? t("Whole plant") : (key.split("/").at(-1) || t("No place")), ...stateOf(byUrgency([...own.alarms]), own) }))
    .sort((one, other) => TONES.indexOf(one.tone) - TONES.indexOf(other.tone) || Number(other.isUnseen) - Number(one.isUnseen) || compare(one.name, other.name));
}

/** @param {Alarm[]} alarms @param {{devices: number, silent: number}} counts */
function stateOf(alarms, { devices, silent }) {
  const active = alarms.filter(isActive);
  const [worst] = active;
  if (worst) return { tone: worst.priority, isUnseen: active.some(isUnseen), state: counted(active.length, "alarm"), detail: shortly(worst) };
  const calm = { tone: "none", isUnseen: false, detail: counted(devices, "device") };
  if (alarms.some(({ state }) => state === "unseen")) return { ...calm, state: t("Over, not seen") };
  if (alarms.some(({ state }) => state === "shelved")) return { ...calm, state: t("Under repair") };
  return silent > 0 ? { ...calm, state: t`${silent} silent` } : { ...calm, tone: "good", state: t("All well") };
}

/** @param {Alarm} alarm */
function shortly(alarm) {
  const { device, unit } = subjectOf(alarm);
  if (isSystem(alarm)) return device;
  if (isDue(alarm)) return `${device}: ${isService(alarm) ? t("Service") : t("Calibration")}`;
  return `${device}: ${isMissing(alarm) || alarm.what === "silence" ? t("silent") : names.value(alarm.device_id, alarm.type, alarm.value ?? NaN, unit)}`;
}
