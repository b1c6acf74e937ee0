// Who has changed what in the plant, a place or a device, with a way to undo it.

import { NAMELESS } from "../alarms/person.js";
import { button } from "../device/editor.js";
import { json, query as queryText, request } from "../live/api.js";
import { names } from "../live/names.js";
import { reach } from "../live/reach.js";
import { may } from "../live/session.js";
import { deviceAddress, setQuery } from "../parts/address.js";
import { element, say } from "../parts/dom.js";
import { when } from "../parts/format.js";
import { confirmed, tell } from "../parts/notice.js";
import { PlaceSelect } from "../parts/place-select.js";
import { tabs } from "../records/tabs.js";
import { t } from "../words/language.js";
import { heirIn } from "./fittings.js";
import { MOVE_MILLISECONDS } from "./places.js";
import { changeText } from "./words.js";

const PAGE = 50;
const LINES_MAX = 10;

export class ChangesPage {
  title = t("Changes");
  element;
  #device;
  #place;
  #stop = names.onChange(() => this.#draw());
  #link = element("a", { dir: "auto" });
  #list = element("ol.entries");
  #said = element("p.quiet", { role: "status", text: t("asking…") });
  #more = button("older-changes", t("Older changes"), () => this.#ask(this.#next));
  /** @type {PlantChange[]} */
  #changes = [];
  #next = "";
  #round = 0;

  /** @param {Site} _site @param {URLSearchParams} query */
  constructor(_site, query) {
    this.#device = query.get("device") ?? "";
    this.#place = new PlaceSelect(query.get("place") ?? "", () => this.show());
    this.#link.href = deviceAddress(this.#device);
    const tools = element("div.tools", {}, this.#device ? this.#link : this.#place.element);
    this.element = element("div.explore", {}, tabs("changes"), element("section.panel.spaced.changes", {}, tools, this.#list, this.#said, this.#more));
    this.#draw();
  }

  show() {
    setQuery({ place: this.#place.element.value });
    return this.#ask("");
  }

  /** @param {string} before empty for the newest changes */
  async #ask(before) {
    const round = ++this.#round;
    try {
      const response = await request(`/changes${queryText({ device_id: this.#device, place: this.#place.element.value, limit: PAGE, before })}`);
      const changes = await response.json();
      if (round !== this.#round) return;
      this.#changes = [...(before ? this.#changes : []), ...changes];
      this.#next = response.headers.get("X-Starling-Before") ?? "";
      say(this.#said, this.#changes.length === 0 && !this.#next ? t("Nobody has changed anything here.") : "");
      this.#draw();
    } catch (error) {
      say(this.#said, t`Not known: ${error.message}.`);
    }
  }

  #draw() {
    // An undo that was undone itself no longer counts.
    const undone = new Set();
    for (const change of this.#changes) if (!undone.has(change.id)) undone.add(change.undoes);
    say(this.#link, names.device(this.#device));
    this.#more.hidden = !this.#next;
    this.#list.replaceChildren(...this.#changes.map((change) => this.#item(change, undone.has(change.id))));
  }

  /** @param {PlantChange} change @param {boolean} isUndone */
  #item(change, isUndone) {
    const state = isUndone ? t("undone") : change.undoes && t("undoes an earlier change");
    return element(
      "li.entry",
      { data: { undone: String(isUndone) } },
      element("span.setting-facts", {}, element("b", { text: when(Date.parse(change.at)) }), change.by === NAMELESS ? null : element("bdi", { text: change.by }), state ? element("span.quiet", { text: state }) : null),
      may("operate") && !isUndone && !change.final ? element("button.link", { type: "button", text: t("Undo"), data: { act: "undo" }, on: { click: () => this.#undo(change) } }) : null,
      element("p.entry-text", { text: changeText(change, LINES_MAX) }),
    );
  }

  /**
   * The question shows the whole undo, because a filtered list shows only a part of a change.
   * @param {PlantChange} change
   */
  async #undo({ id }) {
    const options = { method: "POST", body: {}, timeout: MOVE_MILLISECONDS };
    try {
      const trial = await json(`/changes/${id}/undo?dry_run=true`, options);
      if (!(await confirmed(t("Undo this change?"), `${t("The list will then say:")}\n${changeText(trial, LINES_MAX)}`, t("Undo")))) return;
      await request(`/changes/${id}/undo`, options);
      tell(t("The change is undone."));
      // The equipment is with its old sensor again, and the reader may have no right to the new one.
      const back = /** @type {PlantEdits} */ (trial).edits.find((edit) => edit.new?.withdrawn && heirIn(edit) === this.#device);
      if (back) location.hash = `#/changes?${new URLSearchParams({ device: back.subject })}`;
      await Promise.all([names.refresh(), reach.now(), this.#ask("")]);
    } catch (error) {
      tell(t`Not done: ${error.message}.`, "bad");
    }
  }

  changed() {}
  tick() {}

  dispose() {
    this.#stop();
    this.#place.dispose();
  }
}
