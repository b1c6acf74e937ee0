// Describes the values that nodes did not store.

import { names } from "../live/names.js";
import { t } from "../words/language.js";
import { deviceAddress } from "./address.js";
import { element } from "./dom.js";
import { counted, moment } from "./format.js";

/** @type {Record<string, string>} */
const OUTCOMES = { refused: t("refused"), unread: t("not understood"), dropped: t("dropped by a rule") };

/** @param {Unstored} one */
export function unstoredItem({ outcome, values, field, reason, sample }) {
  const fate = values > 0 && OUTCOMES[outcome] ? `${counted(values, "value")} ${OUTCOMES[outcome]}: ` : "";
  return element("li", { dir: "auto" }, `${fate}${field} ${reason} `, ...(sample ? [element("code", { text: sample })] : []));
}

/**
 * Returns the count, time, sender and reason, without the device's id.
 * @param {Rejected} row
 */
export function refusal(row) {
  const none = row.reasons?.[0]?.outcome === "unread" ? t("Values were not understood") : t("Readings were accepted with a warning");
  const readings = row.readings === 0 ? none : t`${counted(row.readings, "reading was", "readings were")} refused`;
  const sender = row.sender ? t`, sent by ${row.sender}` : "";
  return t`${readings}, the last at ${moment(Date.parse(row.last))}${sender}: ${row.field} ${row.reason}`;
}

/** @param {Rejected} row */
export function refusedItem(row) {
  const id = row.device_id;
  const device = typeof id === "string" ? element("a.where", { href: deviceAddress(id), dir: "auto", text: names.device(id) }) : element("span.where", { text: t("no device named") });
  const sample = row.reasons?.[0]?.sample;
  return element("li.decision.refused", {}, device, element("span.decision-reason", { text: refusal(row) }), ...(sample ? [element("code", { dir: "auto", text: sample })] : []));
}
