// The alarms of one device with their actions, and below them the accepted ones that can still be reopened.

import { AlarmList } from "../alarms/alarm-list.js";
import { withParts } from "../alarms/facts.js";
import { alarms, gravestFirst } from "../live/alarms.js";
import { element, say } from "../parts/dom.js";
import { counted } from "../parts/format.js";
import { t } from "../words/language.js";
import { acceptedOf, alarmsOf } from "./requests.js";

const ROWS_SHOWN = 3;

export class DeviceAlarms {
  element;
  /** @type {Alarm[]} The node's answer for this device, which adds its fleet incidents to the shared list. */
  #asked = [];
  /** @type {Alarm[]} */
  #accepted = [];
  #summary = element("summary");
  #details;
  #currentRows;
  #acceptedRows;
  #round = 0;
  #id;
  #changed;

  /** @param {DeviceContext} context @param {(alarms: Alarm[]) => void} changed */
  constructor({ id, site }, changed) {
    this.#id = id;
    this.#changed = changed;
    const options = { limit: ROWS_SHOWN, now: () => site.feed.now };
    this.#currentRows = new AlarmList(options);
    this.#acceptedRows = new AlarmList(options);
    this.#details = element("details.accepted-alarms", { hidden: true }, this.#summary, this.#acceptedRows.element);
    this.element = element("section.device-alarms", { "aria-label": t("Alarms") }, this.#currentRows.element, this.#details);
  }

  /** The alarms that have not ended, gravest first. */
  get current() {
    const all = [...this.#asked, ...alarms.ofDevice(this.#id)];
    return [...new Map(all.map((alarm) => [alarm.id, alarm])).values()].sort(gravestFirst);
  }

  async ask() {
    const round = ++this.#round;
    this.show();
    const answers = await Promise.all([alarmsOf(this.#id).catch(() => this.#asked), acceptedOf(this.#id).catch(() => this.#accepted)]);
    if (round !== this.#round) return;
    [this.#asked, this.#accepted] = answers;
    this.show();
  }

  show() {
    const { current } = this;
    const accepted = this.#accepted.filter(({ id }) => !current.some((alarm) => alarm.id === id));
    this.#currentRows.show(current);
    this.#acceptedRows.show(accepted);
    this.#details.hidden = accepted.length === 0;
    say(this.#summary, t`${counted(accepted.length, "alarm")} called normal`);
    this.#changed(current.flatMap(withParts));
  }

  dispose() {
    this.#round += 1;
    this.#currentRows.dispose();
    this.#acceptedRows.dispose();
  }
}
