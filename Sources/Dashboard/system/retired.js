// The panel that leads to the history of retired devices, which no other list has.

import * as api from "../live/api.js";
import { names } from "../live/names.js";
import { deviceAddress } from "../parts/address.js";
import { renew } from "../parts/arrange.js";
import { element, say } from "../parts/dom.js";
import { count, counted, moment } from "../parts/format.js";
import { t } from "../words/language.js";

const SHOWN = 200;
const MARGIN_MILLISECONDS = 60000;
const WEEK_MILLISECONDS = 7 * 86400000;

/** @param {StoredDevice & {device_id: string}} device */
function item({ device_id, last_heard, readings }) {
  const last = Date.parse(last_heard);
  const href = deviceAddress(device_id, { from: String(last - WEEK_MILLISECONDS), to: String(last + MARGIN_MILLISECONDS) });
  return element("li.decision", {}, element("time", { datetime: last_heard, text: moment(last) }), element("a.where", { href, dir: "auto", text: names.device(device_id) }), element("span.decision-reason", { text: counted(readings, "reading") }));
}

export class RetiredPanel {
  #list = element("ol.audit");
  #said = element("p.quiet");
  element = element("section.panel.wide.retired", { "aria-label": t("Retired devices"), hidden: true }, element("h2", { text: t("Retired devices") }), this.#said, this.#list);

  async ask() {
    // After a failure the former list stays.
    const devices = await api.retiredDevices(SHOWN).catch(() => null);
    if (!devices) return;
    this.element.hidden = devices.length === 0;
    renew(this.#list, devices.map(item));
    const more = devices.length < SHOWN ? "" : t` These are the first ${count(SHOWN)}; /devices?state=retired lists all.`;
    say(this.#said, t`They were last heard at these times. Each keeps its history, and comes back with its next reading.${more}`);
  }
}
