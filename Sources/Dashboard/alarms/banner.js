// The banner on every page that says why an alarm might reach nobody.

import { alarms } from "../live/alarms.js";
import { journal } from "../live/journal.js";
import { names } from "../live/names.js";
import { reach } from "../live/reach.js";
import { byId, firstChild, mark, say } from "../parts/dom.js";
import { count, counted, isolated, when } from "../parts/format.js";
import { isAimedAt } from "../parts/hand.js";
import { t } from "../words/language.js";

/** A receiver's words are cut here, so that they leave room for the other troubles. The System page has them whole. */
const WORDS_MAX = 90;
/** In a wider window the banner stands beside the navigation, where it moves nothing (alarms.css). */
const OWN_ROW = "(max-width: 75rem)";

/** @param {string} text */
const cut = (text) => (text.length > WORDS_MAX ? `${[...text].slice(0, WORDS_MAX).join("")}…` : text);
/** @param {string} text */
const ended = (text) => (/[.!?…]$/.test(text) ? text : `${text}.`);

/** @param {Mute} mute */
export function muteText({ device_id, type, until }) {
  const subject = [type && isolated(names.metric(device_id ?? "", type)), device_id && isolated(names.device(device_id))].filter(Boolean).join(t(" on "));
  return t`${subject ? t`Alarms of ${subject}` : t("All alarms")} are muted until ${until ? when(Date.parse(until)) : t("further notice")}`;
}

/** @param {Mute[]} mutes */
function mutesText(mutes) {
  const all = mutes.find(({ device_id, type }) => !device_id && !type);
  return all || mutes.length === 1 ? `${muteText(all ?? mutes[0])}.` : t`${count(mutes.length)} mutes are in force.`;
}

/** @param {JournalEntry[]} work */
function workText(work) {
  const [{ place, device_id = "", until = "" }] = work;
  return work.length > 1 ? t`Planned work holds back the alarms of ${count(work.length)} devices or places.` : t`Planned work holds back the alarms of ${isolated(place ?? names.device(device_id))} until ${when(Date.parse(until))}.`;
}

/** @param {Receiver[]} failing */
function failingText(failing) {
  const [{ name, last_error }] = failing;
  const who = `${isolated(name)}${failing.length > 1 ? t` and ${counted(failing.length - 1, "other")} are` : t(" is")}`;
  const waiting = counted(failing.reduce((sum, receiver) => sum + receiver.waiting, 0), "message");
  return ended(t`Receiver ${who} failing, ${waiting} waiting${last_error ? `: ${isolated(cut(last_error))}` : ""}`);
}

/** @param {Alarm} alarm */
const isTold = ({ deliveries = [] }) => deliveries.some(({ state }) => state === "sent");

/** @param {Alarm[]} untaken */
function untakenText(untaken) {
  const [{ device_id }] = untaken;
  const sentence = untaken.length > 1 || device_id === "*" ? t`High alarms that no receiver takes: ${count(untaken.length)}.` : t`No receiver takes the high alarm of ${isolated(names.distinct(device_id))}.`;
  if (untaken.every(isTold)) return `${sentence} ${t("The fallback was told.")}`;
  return untaken.some(isTold) ? sentence : `${sentence} ${t("Nobody was told.")}`;
}

/**
 * Says what keeps alarms from reaching a person. The text is empty if nothing does, or if that is unknown.
 * @param {{receivers: Receiver[] | null, mutes: Mute[]}} known
 * @returns {ReachTrouble}
 */
export function reachTrouble({ receivers, mutes }) {
  const failing = receivers?.filter(({ state }) => state === "failing") ?? [];
  const work = journal.work.filter(({ from = "", until = "" }) => Date.parse(from) <= Date.now() && Date.now() < Date.parse(until));
  const untaken = alarms.list.filter((alarm) => alarm.untaken && alarm.state === "open");
  const sentences = [
    untaken.length > 0 && untakenText(untaken),
    receivers?.length === 0 && t("No receiver is set up: nobody is notified."),
    mutes.length > 0 && mutesText(mutes),
    work.length > 0 && workText(work),
    failing.length > 0 && failingText(failing),
  ];
  return { text: sentences.filter(Boolean).join(" "), isFailing: failing.length > 0 || !untaken.every(isTold) };
}

export function showBanner() {
  const isAiming = [...document.querySelectorAll("[data-steady], .alarm-list")].some(isAimedAt);
  if (isAiming && matchMedia(OWN_ROW).matches) return;
  const { text, isFailing } = reachTrouble(reach);
  const banner = byId("banner");
  if (banner.hidden !== (text === "")) banner.hidden = text === "";
  mark(banner, "tone", isFailing ? "high" : "medium");
  say(firstChild(banner), text);
}
