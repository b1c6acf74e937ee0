// Describes readings that nodes refused.

import { names } from "../live/names.js";
import { deviceAddress } from "./address.js";
import { element } from "./dom.js";
import { counted, moment } from "./format.js";

/**
 * Returns the count, time, sender and reason, without the device's id.
 * @param {Rejected} row
 */
export function refusal(row) {
  const readings = row.readings === 0 ? "Readings were accepted with a warning" : `${counted(row.readings, "reading was", "readings were")} refused`;
  const sender = row.sender ? `, sent by ${row.sender}` : "";
  return `${readings}, the last at ${moment(Date.parse(row.last))}${sender}: ${row.field} ${row.reason}`;
}

/** @param {Rejected} row */
export function refusedItem(row) {
  const id = row.device_id;
  const device = typeof id === "string" ? element("a.where", { href: deviceAddress(id), dir: "auto", text: names.device(id) }) : element("span.where", { text: "no device named" });
  return element("li.decision.refused", {}, device, element("span.decision-reason", { text: refusal(row) }));
}
