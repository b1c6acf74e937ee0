// One line of the audit log, in the words of the page's buttons and in the reader's time zone.

import { NAMELESS } from "../alarms/person.js";
import { names } from "../live/names.js";
import { deviceAddress } from "../parts/address.js";
import { element } from "../parts/dom.js";
import { isolated, moment, when } from "../parts/format.js";
import { t } from "../words/language.js";

/** @type {Record<string, string>} */
const ALARM_ACTS = {
  acknowledge: t("seen"),
  unacknowledge: t("seen undone"),
  shelve: t("under repair"),
  unshelve: t("back in service"),
  accept: "called normal",
  reopen: t("not normal after all"),
};
/** @type {Record<string, string>} */
const LABELS = { ...ALARM_ACTS, mute: t("muted"), unmute: t("mute lifted"), setup: t("set-up") };
/** The text of an action, as AlarmAct.swift writes it. An alarm's id ends with its start in microseconds. */
const ALARM_ACT = /^(.*?)(?: until (\d{4}-\S+Z))?: alarm \S+:(\d+)(?:: (.*))?$/s;

/** @param {Decision} row */
function reasonOf(row) {
  const reason = String(row.reason ?? "");
  const parts = row.decision in ALARM_ACTS && ALARM_ACT.exec(reason);
  if (!parts) return reason.replace(new RegExp(`^${NAMELESS}: `), "");
  const [, by, until, start, note] = parts;
  const facts = [until && t`until ${when(Date.parse(until))}`, by !== NAMELESS && t`by ${isolated(by)}`, t`alarm of ${when(Number(start) / 1000)}`];
  return facts.filter(Boolean).join(", ") + (note ? `: ${isolated(note)}` : "");
}

/** @param {Decision} row */
export function auditItem(row) {
  return element(
    "li.decision",
    { data: { decision: row.decision } },
    element("time", { datetime: row.time, text: moment(Date.parse(row.time)) }),
    element("b", { text: LABELS[row.decision] ?? t(String(row.decision)) }),
    typeof row.device_id === "string" ? element("a.where", { href: deviceAddress(row.device_id), dir: "auto", text: names.device(row.device_id) }) : null,
    element("span.decision-reason", { text: reasonOf(row), title: row.reason }),
  );
}
