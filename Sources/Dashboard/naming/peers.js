// The groups of devices that are compared with each other, and proposals for more.

import { json, patchDevice, query, time } from "../live/api.js";
import { names } from "../live/names.js";
import { may } from "../live/session.js";
import { element } from "../parts/dom.js";
import { count, counted, isolated } from "../parts/format.js";
import { tell } from "../parts/notice.js";
import { t } from "../words/language.js";
import { alike } from "./alike.js";

/** A node compares no smaller group. */
const MEMBERS_MIN = 3;
/** One search reads this many metrics, the commonest first, on this many devices each. */
const TYPES_MAX = 12;
const DEVICES_MAX = 300;
const POINTS = 300;
const PAST_MILLISECONDS = 3 * 24 * 3600000;
const SEARCH_MILLISECONDS = 60000;
const NAMED_MAX = 6;

/** @param {string} id */
const groupOf = (id) => (names.labels(id).peers ?? "").toLowerCase();

/** @param {string[]} ids */
function listed(ids) {
  const shown = ids.slice(0, NAMED_MAX).map((id) => isolated(names.device(id))).join(", ");
  return ids.length > NAMED_MAX ? t`${shown} and ${count(ids.length - NAMED_MAX)} more` : shown;
}

export class PeerGroups {
  element;
  #site;
  #groups = element("ul.peer-groups");
  #proposals = element("div.sheet-result", { role: "status", hidden: true });
  #shown = "";

  /** @param {Site} site */
  constructor(site) {
    this.#site = site;
    const help = element("p.quiet", { text: t("Devices with the same label “peers” are compared with each other, so that one weak inverter among many stands out. They should be of like size.") });
    const find = element("button.button", { type: "button", text: t("Find devices that move together"), data: { act: "find-peers" }, on: { click: () => this.#find() } });
    this.element = element("section.panel.sheet.peers", { "aria-label": t("Peers") }, element("div.sheet-help", {}, element("h2", { text: t("Peers") }), help, this.#groups), element("div.buttons", {}, may("operate") ? find : null), this.#proposals);
  }

  show() {
    /** @type {Map<string, string[]>} */
    const groups = new Map();
    for (const { id } of this.#site.fleet.devices) {
      const name = groupOf(id);
      if (name && !groups.get(name)?.push(id)) groups.set(name, [id]);
    }
    const lines = [...groups].map(([name, ids]) => `${isolated(name)}: ${listed(ids)}.${ids.length < MEMBERS_MIN ? t` Not compared: a group needs ${MEMBERS_MIN} devices.` : ""}`).sort();
    if (lines.join() === this.#shown) return;
    this.#shown = lines.join();
    this.#groups.replaceChildren(...lines.map((text) => element("li", { text })));
  }

  /** @param {Child[]} content */
  #say(...content) {
    this.#proposals.replaceChildren(...content.flatMap((one) => one ?? []));
    this.#proposals.hidden = false;
  }

  async #find() {
    this.#say(element("p", { text: t("Comparing the last three days …") }));
    const types = [...this.#site.fleet.types].filter(([, devices]) => devices >= MEMBERS_MIN).sort((one, other) => other[1] - one[1]);
    const taken = new Set();
    const proposals = [];
    let isCut = types.length > TYPES_MAX;
    try {
      for (const [type] of types.slice(0, TYPES_MAX)) {
        const answer = await json(`/history${query({ devices: "*", type, from: time(this.#site.feed.now - PAST_MILLISECONDS), points: POINTS, limit: DEVICES_MAX })}`, { timeout: SEARCH_MILLISECONDS });
        /** @type {{device_id: string, points: StoredPoint[]}[]} */
        const series = answer.series;
        isCut ||= answer.truncated;
        for (const ids of alike(series.filter(({ device_id }) => !groupOf(device_id) && !taken.has(device_id)))) {
          if (ids.length < MEMBERS_MIN) continue;
          for (const id of ids) taken.add(id);
          proposals.push(this.#proposal(ids, type));
        }
      }
    } catch (error) {
      return this.#say(element("p", { text: t`Not compared: ${error.message}.` }));
    }
    const none = element("p", { text: t("No further devices move together.") });
    this.#say(...(proposals.length > 0 ? proposals : [none]), isCut ? element("p.quiet", { text: t`Only the ${TYPES_MAX} commonest metrics were read, on at most ${DEVICES_MAX} devices each.` }) : null);
  }

  /** @param {string[]} ids @param {string} type */
  #proposal(ids, type) {
    const words = t`${counted(ids.length, "device")} move together in ${isolated(names.metric(ids[0], type))}: ${listed(ids)}.`;
    const make = element("button.button.small", { type: "button", text: t("Make them a group"), data: { act: "make-peers" }, on: { click: (event) => this.#make(ids, event.currentTarget) } });
    return element("p", {}, words, " ", make);
  }

  /** @param {string[]} ids @param {HTMLElement} button */
  async #make(ids, button) {
    const used = new Set([...this.#site.fleet.devices].filter(({ id }) => !ids.includes(id)).map(({ id }) => groupOf(id)));
    let number = 1;
    while (used.has(`group ${number}`)) number += 1;
    try {
      for (const id of ids) await patchDevice(id, { labels: { peers: `group ${number}` } });
      button.replaceWith(element("b", { text: t`They are now group ${number}.` }));
    } catch (error) {
      tell(t`Not all were saved: ${error.message}. Try again.`, "bad");
    }
    await names.refresh();
  }
}
