// Sends a person's actions on alarms, and keeps the ended alarms whose last action can still be undone.

import { alarms } from "../live/alarms.js";
import { actOnAlarm, list, query, time } from "../live/api.js";
import { isAlarm } from "../live/shapes.js";
import { t } from "../words/language.js";
import { author } from "./person.js";

/** Maximum remembered answers, and maximum alarms in each request for ended ones. */
const KEPT_MAX = 500;
/** An alarm that was seen only after its end stays on offer for this long. */
const SEEN_MILLISECONDS = 24 * 3600000;
/** The node lists an ended alarm as unseen for at most this long. */
const UNSEEN_MILLISECONDS = 7 * 24 * 3600000;

/** @type {Map<string, Alarm>} The node's answers to this page's actions, oldest first. */
const answers = new Map();

/**
 * Returns the node's answer to the last action on the alarm, if the given copy predates it.
 * @param {Alarm} alarm
 */
export function newest(alarm) {
  const answer = answers.get(alarm.id);
  return answer && answer.rev > alarm.rev ? answer : alarm;
}

/**
 * The revision makes the node refuse the action if the alarm is no longer as the person saw it.
 * @param {Alarm} alarm
 * @param {string} action
 * @param {ActDetails} details
 */
export async function act(alarm, action, details = {}) {
  let answer;
  try {
    answer = await actOnAlarm(alarm, action, { ...details, by: author() });
  } catch (error) {
    throw new Error(inPlainWords(error));
  }
  if (!isAlarm(answer)) return;
  answers.delete(alarm.id);
  answers.set(alarm.id, answer);
  if (answers.size > KEPT_MAX) answers.delete(answers.keys().next().value);
}

/** @param {Error & {status?: number, detail?: string}} error */
function inPlainWords({ status, message, detail }) {
  // Without an answer, the node may or may not have stored the action.
  if (status === undefined) return t`Not confirmed: ${message}. Check the alarm, then try again.`;
  if (detail?.includes("now at rev")) return t("Not done: the alarm has just changed. Look at it again, then repeat the action.");
  return t`Not done: ${message.replace("shelve the alarm", "mark it as under repair")}.`;
}

/** @param {Alarm} alarm */
function isLatelySeenAfterEnd({ acknowledged, accepted, end }) {
  return !accepted && Date.parse(acknowledged?.at ?? "") >= Math.max(Date.parse(end ?? ""), Date.now() - SEEN_MILLISECONDS);
}

/** Returns the alarms that left the list through an action: called normal, or seen after their end. */
export async function closedByHand() {
  const from = Date.now() - UNSEEN_MILLISECONDS;
  const [accepted, ended] = await Promise.all([
    list(`/alarms${query({ accepted: true, limit: KEPT_MAX })}`, isAlarm),
    list(`/alarms${query({ state: "ended", from: time(from), limit: KEPT_MAX })}`, isAlarm),
  ]);
  const closed = [...answers.values(), ...ended].filter(isLatelySeenAfterEnd).concat(accepted.filter((alarm) => alarm.accepted));
  return [...new Map(closed.map((alarm) => [alarm.id, alarm])).values()];
}

/**
 * Applies an action to several alarms in turn, and stops at the first failure.
 * @param {Alarm[]} chosen
 * @param {string} action
 */
export async function actOnAll(chosen, action) {
  /** @type {Alarm[]} */
  const done = [];
  let failure = "";
  try {
    for (const alarm of chosen) {
      await act(alarm, action);
      done.push(newest(alarm));
    }
  } catch (error) {
    failure = error.message;
  }
  await alarms.refresh();
  return { done, failure };
}
