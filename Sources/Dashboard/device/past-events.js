// The list of what else happened to the device in the visible range. Each entry links to its part of the charts.

import * as api from "../live/api.js";
import { names } from "../live/names.js";
import { deviceAddress } from "../parts/address.js";
import { renew } from "../parts/arrange.js";
import { element, say } from "../parts/dom.js";
import { explain } from "../parts/explain.js";
import { counted, duration, when } from "../parts/format.js";
import { t } from "../words/language.js";
import { covers, metricOf, timesOf } from "./events.js";

const EPISODES_MAX = 200;
/** A link shows at least this much before and after its event. */
const AROUND_MILLISECONDS_MIN = 900000;

export class PastEvents {
  #summary = element("summary", { text: t("Earlier events") });
  #list = element("ol");
  element = element("details.past-events", {}, this.#summary, this.#list);
  #context;
  /** @type {Episode[] | null} */
  #episodes = null;
  /** @type {Alarm[]} */
  #alarms = [];
  #shown = "";
  #round = 0;

  /** @param {DeviceContext} context */
  constructor(context) {
    this.#context = context;
  }

  async load() {
    const round = ++this.#round;
    const { id, range } = this.#context;
    const [found] = await Promise.allSettled([api.anomalies({ device: id, from: range.from, to: range.to, limit: EPISODES_MAX })]);
    if (round !== this.#round) return;
    this.#episodes = found.status === "fulfilled" ? found.value : null;
    if (found.status === "rejected") say(this.#summary, t`Earlier events are not known: ${found.reason.message}`);
    this.show(this.#alarms);
  }

  /** @param {Alarm[]} alarms those that the page lists already */
  show(alarms) {
    this.#alarms = alarms;
    const others = (this.#episodes ?? []).filter((episode) => !alarms.some((alarm) => covers(alarm, episode)));
    const noun = alarms.length > 0 ? "other event" : "event";
    const isCut = this.#episodes?.length === EPISODES_MAX;
    if (isCut) say(this.#summary, t`At least ${counted(others.length, noun)} in this period; zoom in for older ones`);
    else if (this.#episodes) say(this.#summary, t`${others.length > 0 ? counted(others.length, noun) : alarms.length > 0 ? t("No other events") : t("No events")} in this period`);
    const shown = JSON.stringify([others, names.revision, new Date().getDate()]);
    if (shown !== this.#shown) renew(this.#list, others.map((episode) => this.#item(episode)));
    this.#shown = shown;
  }

  /** @param {Episode} episode */
  #item(episode) {
    const { id, site } = this.#context;
    const [start, end] = timesOf(episode);
    const length = Math.round(Math.min(end, site.feed.now) - start);
    const around = Math.max(AROUND_MILLISECONDS_MIN, length);
    const type = metricOf(episode);
    return element(
      "li.past-event",
      {},
      element("a", { href: deviceAddress(id, { type, from: String(start - around), to: String(start + length + around) }), text: when(start) }),
      element("bdi", { text: type ? names.metric(id, type) : t("Whole device") }),
      element("span.past-reason", { text: explain(episode) }),
      element("span.quiet", { text: episode.end === null ? t("goes on") : length > 0 ? duration(length) : t("one reading") }),
    );
  }
}
