// The sentence that says how the plant is.

import { names } from "../live/names.js";
import { valueAndUsual } from "../parts/explain.js";
import { count, counted, duration, isolated } from "../parts/format.js";
import { t } from "../words/language.js";
import { isActive, isGroup, isMissing, isSystem, sinceOf, subjectOf } from "./facts.js";

/**
 * Counts the missing devices that are not under repair, including silent ones that have no alarm.
 * @param {Alarm[]} list
 * @param {number} silent
 */
export function missingCount(list, silent) {
  const silences = list.filter((alarm) => isMissing(alarm) && alarm.end === null);
  /** @param {Alarm[]} some */
  const devices = (some) => some.reduce((sum, alarm) => sum + (isGroup(alarm) ? alarm.members?.length || alarm.devices : 1), 0);
  return devices(silences.filter(isActive)) + Math.max(0, silent - devices(silences));
}

/**
 * Never reports calm unless the alarms are known and current.
 * @param {{list: Alarm[], isKnown: boolean, trouble: string}} alarms gravest first
 * @param {FleetCounts | null} counts null until the devices have loaded
 * @param {number} now
 * @returns {{tone: string, lead: string, rest: string}}
 */
export function sentence({ list, isKnown, trouble }, counts, now) {
  const active = list.filter(isActive);
  if (trouble) {
    const last = active.length > 0 ? t`The last list had ${counted(active.length, "alarm")} and may be out of date.` : t("Something may be wrong without showing here.");
    return { tone: "unknown", lead: t("The alarms cannot be read:"), rest: `${trouble}. ${last}` };
  }
  if (!isKnown) return { tone: "none", lead: t("Reading the alarms …"), rest: "" };
  if (active.length === 0) return withoutAlarms(list, counts);
  const [gravest] = active;
  const { device: name, metric, unit } = subjectOf(gravest);
  const device = names.distinct(gravest.device_id, name);
  const lead = t`${counted(active.length, "alarm")},${active.length > 1 ? t(" the gravest") : ""} for ${duration(now - Date.parse(sinceOf(gravest)))}:`;
  if (isMissing(gravest)) return { tone: gravest.priority, lead, rest: t`${isolated(device)} ${gravest.devices > 1 ? t("are") : t("is")} silent` };
  if (isSystem(gravest)) return { tone: gravest.priority, lead, rest: isolated((gravest.finding?.phrase ?? device).split(". ")[0]) };
  // A value's unit says what was measured. Without one, the metric's name does.
  const parts = [isolated(device), unit && gravest.what !== "silence" ? "" : isolated(metric), valueAndUsual(gravest)];
  return { tone: gravest.priority, lead, rest: parts.filter(Boolean).join(", ") };
}

/** @param {Alarm[]} list @param {FleetCounts | null} counts */
function withoutAlarms(list, counts) {
  const unseen = list.filter((alarm) => alarm.state === "unseen").length;
  const shelved = list.filter((alarm) => alarm.state === "shelved").length;
  const missing = missingCount(list, counts?.silent ?? 0);
  const reservations = [
    missing > 0 && t`${counted(missing, "device is", "devices are")} silent.`,
    unseen > 0 && t`${counted(unseen, "alarm")} ended without being seen.`,
    shelved > 0 && t`${counted(shelved, "alarm is", "alarms are")} set aside for repair.`,
  ].filter(Boolean);
  if (reservations.length > 0) return { tone: "none", lead: t("No open alarms."), rest: reservations.join(" ") };
  if (!counts?.all) return { tone: "none", lead: t("No alarms."), rest: counts ? t("No device has reported yet.") : "" };
  const learning = counts.learning > 0 ? t`, ${count(counts.learning)} still learning what is usual` : "";
  return { tone: "good", lead: t("No alarms."), rest: t`${counted(counts.online, "device is", "devices are")} reporting${learning}.` };
}

/**
 * Describes what is wrong with nodes or the store, or returns "".
 * @param {ClusterView | null} view
 */
export function systemTrouble(view) {
  const unwell = view?.members.filter(({ status }) => status === "dead" || status === "suspect") ?? [];
  const isStoreAway = view?.store?.reachable === false;
  return [
    unwell.length > 0 && (unwell.length === 1 ? t`Node ${isolated(unwell[0].name)} does not answer.` : t`${count(unwell.length)} nodes do not answer.`),
    isStoreAway && t("The store is unreachable, so history and actions are unavailable."),
    !isStoreAway && view?.store?.trouble?.length && t("The store needs attention."),
  ].filter(Boolean).join(" ");
}
