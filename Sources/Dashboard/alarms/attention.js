// Everything on the first page that needs a person: missing devices, removals and alarms.

import { alarms } from "../live/alarms.js";
import { names } from "../live/names.js";
import { may } from "../live/session.js";
import { element, mark, say } from "../parts/dom.js";
import { count, counted, isolated, when } from "../parts/format.js";
import { isHeld } from "../parts/hand.js";
import { t } from "../words/language.js";
import { closedByHand, newest } from "./acts.js";
import { AlarmList } from "./alarm-list.js";
import { AlarmTools, ofKind } from "./alarm-tools.js";
import { byUrgency, devicesOf, isActive, isMissing, isOnMetric, isSetAside, isUrgent, subjectOf, withParts } from "./facts.js";
import { Fold } from "./fold.js";
import { personField } from "./person.js";
import { Removals } from "./removals.js";
import { missingCount } from "./sentence.js";

const ALARMS_SHOWN = 6;
const MISSING_SHOWN = 2;
/** Names in the line of missing devices. */
const NAMED_MAX = 8;
const CLOSED_EVERY_MILLISECONDS = 30000;
/** Ended alarms are requested sooner when an alarm leaves the list, but no more often than this. */
const CLOSED_SOONEST_MILLISECONDS = 3000;

export class Attention {
  element;
  #site;
  #choice;
  #lists;
  #missing;
  #aside;
  #tools;
  #removals = new Removals();
  #heading = element("h2");
  #person = personField();
  #elsewhere = element("button.link.elsewhere", { type: "button", hidden: true });
  /** @type {Record<"missing" | "open" | "aside", Alarm[]>} */
  #sorted = { missing: [], open: [], aside: [] };
  #filteredOut = 0;
  /** @type {Alarm[]} */
  #closed = [];
  #closedDueAt = 0;
  /** @type {string[]} The ids in the previous list. */
  #ids = [];
  #wasKnown = false;

  /** @param {Site} site @param {PlantChoice} choice @param {(change: Partial<PlantChoice>) => void} choose */
  constructor(site, choice, choose) {
    this.#site = site;
    this.#choice = choice;
    /** @param {number} limit */
    const list = (limit) => new AlarmList({ limit, now: () => site.feed.now, present: (alarm) => this.#present(alarm) });
    this.#lists = { missing: list(MISSING_SHOWN), open: list(ALARMS_SHOWN), aside: list(ALARMS_SHOWN) };
    this.#missing = new Fold("missing", this.#lists.missing.element, this.#removals.due);
    this.#aside = new Fold("set-aside", this.#lists.aside.element);
    this.#tools = new AlarmTools((kind) => choose({ alarms: kind }), () => this.#lists.open.shown);
    this.#elsewhere.addEventListener("click", () => choose({ q: "", place: "" }));
    const head = element("header.alarms-head", {}, this.#heading, this.#tools.element, this.#person);
    this.element = element("section.attention", { "aria-label": t("Alarms"), "data-steady": true });
    const { waiting, kept } = this.#removals;
    this.#lists.open.element.classList.add("open-alarms");
    this.element.append(this.#missing.element, waiting.element, head, this.#lists.open.element, this.#elsewhere, this.#aside.element, kept.element);
  }

  /**
   * An alarm describes its worst reading, so the row adds the newest one, unless that is the state which it names.
   * @param {Alarm} alarm
   */
  #present(alarm) {
    const row = this.#site.fleet.get(alarm.device_id)?.metrics.get(alarm.type);
    const isSilent = alarm.what === "silence" && alarm.end === null;
    if (!row || !isOnMetric(alarm) || (row.isSilent && !isSilent)) return "";
    if (alarm.finding?.kind === "state" && alarm.end === null && row.value === alarm.value) return "";
    return `${isSilent || this.#site.clusterWatch.failures > 0 ? t("last") : t("now")} ${names.value(alarm.device_id, alarm.type, row.value, subjectOf(alarm).unit)}`;
  }

  /**
   * A filter hides no alarm whose devices or places are unknown.
   * @param {Alarm} alarm
   */
  #fits(alarm) {
    const { q, place } = this.#choice;
    const ids = devicesOf(alarm);
    if ((!q && !place) || !names.isKnown || ids.length === 0) return true;
    return ids.some((id) => names.inPlace(id, place) && names.matches(id, q, withParts(alarm).map(({ type }) => type)));
  }

  /** Called after a change of the alarms, the names or the filter. */
  sort(isAsked = false) {
    const ids = new Set(alarms.list.map(({ id }) => id));
    const all = [...alarms.list, ...this.#closed.filter(({ id }) => !ids.has(id))].map(newest).filter((alarm) => alarm.state !== "ended" || alarm.accepted || alarm.acknowledged);
    const fitting = byUrgency(all.filter((alarm) => this.#fits(alarm)));
    this.#filteredOut = all.filter(isActive).length - fitting.filter(isActive).length;
    this.#sorted = { missing: [], open: [], aside: [] };
    for (const alarm of fitting) this.#sorted[isSetAside(alarm) ? "aside" : isMissing(alarm) && isActive(alarm) ? "missing" : "open"].push(alarm);
    if (this.#ids.some((id) => !ids.has(id))) this.#closedDueAt = Math.min(this.#closedDueAt, performance.now() + CLOSED_SOONEST_MILLISECONDS);
    this.#ids = [...ids];
    this.#removals.missing = this.#sorted.missing.flatMap(devicesOf);
    this.#removals.show();
    this.#show(isAsked || !this.#wasKnown);
    this.#wasKnown = alarms.isKnown;
  }

  /** @param {boolean} isAsked */
  #show(isAsked) {
    const { missing, open, aside } = this.#sorted;
    this.#lists.missing.show(missing, isAsked);
    this.#lists.open.show(ofKind(open, this.#choice.alarms), isAsked);
    this.#lists.aside.show(aside, isAsked);
    this.#tools.show(open, this.#choice.alarms);
    this.#showMissing(isAsked);
    this.#aside.show(asideTitle(aside), aside.slice(0, NAMED_MAX).map((alarm) => isolated(subjectOf(alarm).device)).join(", "), false, isAsked);
    const [isSearch, others] = [this.#choice.q !== "", counted(this.#filteredOut, "alarm")];
    say(this.#elsewhere, isSearch ? t`Show ${others} outside this filter` : t`Show ${others} in other places`);
    const none = isSearch && this.#filteredOut > 0 ? t("No alarm matches") : missing.length > 0 ? t("No other alarms") : t("No open alarms");
    say(this.#heading, this.#lists.open.shown.length + open.length > 0 || alarms.trouble || !alarms.isKnown ? t("Alarms") : none);
    this.#person.hidden = !may("operate");
    if (!isAsked && isHeld(this.element)) return;
    this.#elsewhere.hidden = this.#filteredOut === 0;
    this.#tools.element.hidden = open.length <= ALARMS_SHOWN && !this.#choice.alarms;
  }

  /** @param {boolean} isAsked */
  #showMissing(isAsked) {
    const { missing, open } = this.#sorted;
    const devices = missingCount(missing, 0);
    const named = missing.flatMap(devicesOf).slice(0, NAMED_MAX).map((id) => isolated(names.distinct(id)));
    if (named.length > 0 && devices > named.length) named.push(t`and ${count(devices - named.length)} more`);
    // The line stays folded while it would push a graver alarm down.
    const isGravest = missing.length > 0 && byUrgency([missing[0], ...open.slice(0, 1)])[0] === missing[0];
    const since = missing.length === 1 ? t`since ${when(Date.parse(missing[0].start))}${named.length > 0 ? ": " : ""}` : "";
    const hasMissing = devices > 0 || this.#lists.missing.shown.length > 0;
    this.#missing.isPinned = missing.some(isUrgent);
    this.#missing.show(hasMissing ? t`${counted(devices, "device is", "devices are")} silent` : "", since + named.join(", "), isGravest, isAsked);
    mark(this.#missing.element, "priority", missing[0]?.priority ?? "none");
  }

  tick() {
    this.#show(false);
    this.#removals.tick(this.#site.clusterWatch.view?.pruner?.last_result ?? "");
    if (performance.now() >= this.#closedDueAt) this.#askClosed();
  }

  async #askClosed() {
    this.#closedDueAt = performance.now() + CLOSED_EVERY_MILLISECONDS;
    // After a failure the former ones stay. The page's sentence reports that the alarms cannot be read.
    const closed = await closedByHand().catch(() => this.#closed);
    if (JSON.stringify(closed) === JSON.stringify(this.#closed)) return;
    this.#closed = closed;
    this.sort();
  }

  dispose() {
    for (const list of Object.values(this.#lists)) list.dispose();
  }
}

/** @param {Alarm[]} aside */
function asideTitle(aside) {
  const kinds = aside.map((alarm) => (alarm.state === "shelved" ? t("under repair") : alarm.accepted ? t("called normal") : t("over and seen")));
  return [...new Set(kinds)].map((kind) => `${count(kinds.filter((one) => one === kind).length)} ${kind}`).join(", ");
}
