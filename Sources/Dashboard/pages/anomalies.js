// The History page: past and present alarms by day, newest first, with what people did about them.

import { exported, findPage, lengthMax } from "../history/search.js";
import { HistoryTools } from "../history/tools.js";
import { alarms } from "../live/alarms.js";
import { names } from "../live/names.js";
import { element, mark, say } from "../parts/dom.js";
import { download } from "../parts/download.js";
import { EpisodeList } from "../parts/episode-list.js";
import { count, counted, when } from "../parts/format.js";
import { tell } from "../parts/notice.js";
import { tabLinks } from "../records/tabs.js";
import { t } from "../words/language.js";

const AGAIN_MILLISECONDS = 30000;
/** The shorter pause after a failure, or when the live feed has news. */
const SOON_MILLISECONDS = 4000;

export class AnomaliesPage {
  title = t("History");
  element;
  #site;
  #tools;
  #list = new EpisodeList();
  /** @type {HistoryPage | null} */
  #page = null;
  /** Numbers the requests, so that a slow answer cannot replace that of a later search. */
  #turn = 0;
  #answeredAt = Infinity;
  #isNews = false;
  #stops;
  #part = {
    title: element("h1", { text: t("History"), tabindex: "-1" }),
    said: element("p.quiet.history-said", { role: "status" }),
    empty: element("p.panel.history-empty", { hidden: true }),
    save: element("button.button", { type: "button", text: t("Export CSV"), on: { click: () => this.#save() } }),
    newest: element("button.button", { type: "button", text: t("Back to the newest"), hidden: true, on: { click: () => this.#turnTo(undefined) } }),
    older: element("button.button", { type: "button", text: t("Show older"), hidden: true, on: { click: () => this.#turnTo(this.#page?.older) } }),
  };

  /** @param {Site} site @param {URLSearchParams} query */
  constructor(site, query) {
    this.#site = site;
    this.#tools = new HistoryTools(query, () => site.feed.now, () => this.show());
    const part = this.#part;
    this.element = element("div.anomalies-page", {}, element("header.page-head", {}, part.title, tabLinks("anomalies"), part.said, part.save), this.#tools.element, this.#list.element, part.empty, element("div.buttons.paging", {}, part.newest, part.older));
    const note = () => (this.#isNews = true);
    this.#stops = [alarms.onChange(note), site.onEpisodes(note), names.onChange(() => this.#showList())];
  }

  show() {
    this.#page = null;
    say(this.#part.said, t("Searching…"));
    this.#ask();
  }

  async #ask() {
    const turn = ++this.#turn;
    const { filter } = this.#tools;
    [this.#answeredAt, this.#isNews] = [Infinity, false];
    this.#tools.show();
    let [page, trouble] = [this.#page, ""];
    try {
      if ((filter.from ?? 0) > (filter.to ?? Infinity)) trouble = t("The period ends before it begins. Change one of the two times.");
      else page = await findPage(filter);
    } catch (error) {
      trouble = `${page ? t("The list may be old") : t("The history is not available")}: ${error.message}.`;
      this.#isNews = true;
    }
    if (turn !== this.#turn) return;
    [this.#page, this.#answeredAt] = [page, performance.now()];
    const part = this.#part;
    say(part.said, trouble || (page ? summary(page, filter) : ""));
    mark(part.said, "bad", trouble !== "");
    say(part.empty, filter.q || filter.place || filter.show ? t("Nothing matches. Try fewer words, another place or a longer period.") : t("There was no alarm in this period."));
    part.empty.hidden = page?.entries.length !== 0;
    part.newest.hidden = filter.before === undefined;
    part.older.hidden = page?.older === undefined;
    this.#showList();
  }

  #showList() {
    this.#list.show(this.#page?.entries ?? [], this.#site.feed.now);
  }

  /** @param {number | undefined} before */
  #turnTo(before) {
    if (before === undefined && this.#tools.filter.before === undefined) return;
    this.#tools.set({ before });
    this.#part.title.focus();
  }

  async #save() {
    const { filter } = this.#tools;
    try {
      const file = await exported(filter);
      download(file, filter.show === "events" ? "events.csv" : "alarms.csv");
      const isCut = (await file.text()).trimEnd().split("\n").length > lengthMax(filter);
      if (isCut) tell(t`The file holds only the newest ${count(lengthMax(filter))}. Export the rest with an earlier period.`, "bad");
    } catch (error) {
      tell(t`Not saved: ${error.message}.`, "bad");
    }
  }

  changed() {}

  tick() {
    if (performance.now() - this.#answeredAt >= (this.#isNews ? SOON_MILLISECONDS : AGAIN_MILLISECONDS)) this.#ask();
  }

  dispose() {
    this.#tools.dispose();
    for (const stop of this.#stops) stop();
  }
}

/** @param {HistoryPage} page @param {HistoryFilter} filter */
function summary({ entries, older, isCut }, { show, before }) {
  const found = counted(entries.length, show === "events" ? "event" : "alarm");
  const open = entries.filter((entry) => entry.end === null).length;
  const shown = before !== undefined ? t`${found} up to ${when(before)}` : older === undefined ? found : t`The newest ${found}`;
  const all = open > 0 ? t`${shown}, ${count(open)} still going on` : shown;
  return isCut ? t`${all}. There are too many readings to search, so long events may have begun earlier. Search for one device.` : all;
}
