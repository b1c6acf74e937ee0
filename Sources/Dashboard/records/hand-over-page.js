// The hand-over: what is still open, what is under repair, and what happened since a given hour.

import { AlarmList } from "../alarms/alarm-list.js";
import { byUrgency, devicesOf, isActive } from "../alarms/facts.js";
import { Editor, button, field, input } from "../device/editor.js";
import { findPage } from "../history/search.js";
import { alarms } from "../live/alarms.js";
import { journal } from "../live/journal.js";
import { names } from "../live/names.js";
import { may } from "../live/session.js";
import { setQuery } from "../parts/address.js";
import { element, say } from "../parts/dom.js";
import { EpisodeList } from "../parts/episode-list.js";
import { count, fieldTime, when } from "../parts/format.js";
import { manualLink } from "../parts/manual.js";
import { PlaceSelect } from "../parts/place-select.js";
import { t } from "../words/language.js";
import { EntryList } from "./entries.js";
import { noteForm, workForm } from "./forms.js";
import { tabs } from "./tabs.js";

const HOUR = 3600000;
const SHIFT_HOURS = 8;
const AGAIN_MILLISECONDS = 15000;

/** @param {string} name @param {string} title @param {Child[]} content */
const section = (name, title, ...content) => element("section.panel", { data: { part: name } }, element("h2", { text: title }), ...content, element("p.quiet.if-empty", { text: t("None.") }));

export class HandOverPage {
  title = t("Hand-over");
  element;
  #site;
  #since;
  #place;
  #said = element("p", { role: "status" });
  #trouble = element("p.notice", { hidden: true });
  #more = element("a", { text: t("Show older"), hidden: true });
  #open;
  #repair;
  #work = new EntryList();
  #notes = new EntryList();
  #over = new EpisodeList();
  /** @type {HistoryEntry[]} */
  #ended = [];
  #endedTrouble = "";
  #turn = 0;
  #dueAt = Infinity;
  #stops;

  /** @param {Site} site @param {URLSearchParams} query */
  constructor(site, query) {
    this.#site = site;
    const now = () => site.feed.now;
    this.#open = new AlarmList({ now });
    this.#repair = new AlarmList({ now });
    const since = Math.min(now(), Number(query.get("since"))) || new Date(now() - SHIFT_HOURS * HOUR).setMinutes(0, 0, 0);
    this.#since = input("since", fieldTime(Math.max(0, since)), { type: "datetime-local" });
    this.#since.addEventListener("change", () => this.#since.value && this.show());
    this.#place = new PlaceSelect(query.get("place") ?? "", () => this.show());
    const editor = new Editor();
    const write = button("note", t("Write a note"), () => editor.open(noteForm({ place: this.#place.element.value || undefined })));
    const work = button("work", t("Announce work on a place"), () => editor.open(workForm("", now(), this.#place.element.value)));
    const offer = () => ([write.hidden, work.hidden] = [!may("operate"), !may("operate") || names.places().length === 0]);
    offer();
    this.element = element(
      "div.explore",
      {},
      tabs("hand-over"),
      element("div.tools.ends", {}, field(t("Since"), this.#since), this.#place.element, write, work),
      editor.element,
      this.#trouble,
      this.#said,
      section("open", t("Still open"), this.#open.element),
      section("repair", t("Under repair"), this.#repair.element, this.#work.element),
      section("notes", t("Notes"), this.#notes.element),
      section("over", t("Over"), this.#over.element, this.#more),
      element("p.quiet", {}, manualLink("use/records.md#the-hand-over", t("Have it sent at set times"))),
    );
    const draw = () => this.#draw();
    this.#stops = [this.#place.dispose, alarms.onChange(draw), journal.onChange(draw), names.onChange(draw), names.onChange(offer)];
  }

  get #from() {
    return Date.parse(this.#since.value) || this.#site.feed.now - SHIFT_HOURS * HOUR;
  }

  async show() {
    const [turn, from, place] = [++this.#turn, this.#from, this.#place.element.value];
    setQuery({ since: from, place });
    this.#dueAt = Infinity;
    this.#draw();
    const page = await findPage({ from, place, show: "", q: "" }).catch((/** @type {Error} */ error) => error);
    if (turn !== this.#turn) return;
    this.#dueAt = performance.now() + AGAIN_MILLISECONDS;
    this.#endedTrouble = page instanceof Error ? page.message : "";
    if (!(page instanceof Error)) {
      this.#ended = page.entries.filter((entry) => entry.end !== null);
      this.#more.hidden = page.older === undefined;
      this.#more.href = `#/anomalies?${new URLSearchParams({ from: String(from), place })}`;
    }
    this.#draw();
  }

  #draw() {
    const place = this.#place.element.value;
    const own = byUrgency(alarms.list.filter((alarm) => devicesOf(alarm).length === 0 || devicesOf(alarm).some((id) => names.inPlace(id, place))));
    /** @param {JournalEntry} entry */
    const isOwn = ({ device_id, place: other = "" }) => (device_id ? names.inPlace(device_id, place) : isWithin(other, place) || isWithin(place, other));
    const [open, repair, work] = [own.filter(isActive), own.filter(({ state }) => state === "shelved"), journal.work.filter(isOwn)];
    this.#open.show(open);
    this.#repair.show(repair);
    this.#work.show(work);
    this.#notes.show(journal.notes.filter((note) => isOwn(note) && Date.parse(note.written) >= this.#from));
    this.#over.show(this.#ended, this.#site.feed.now);
    say(this.#said, t`Since ${when(this.#from)}: ${count(open.length)} open, ${count(repair.length + work.length)} under repair, ${count(this.#ended.length)} over.`);
    const trouble = alarms.trouble || this.#endedTrouble;
    this.#trouble.hidden = !trouble;
    say(this.#trouble, t`The list may be old: ${trouble}.`);
  }

  changed() {}

  tick() {
    if (performance.now() >= this.#dueAt) this.show();
  }

  dispose() {
    this.#turn += 1;
    for (const list of [this.#open, this.#repair]) list.dispose();
    for (const stop of this.#stops) stop();
  }
}

/** @param {string} inner @param {string} outer */
const isWithin = (inner, outer) => !outer || `${inner}/`.toLowerCase().startsWith(`${outer}/`.toLowerCase());
