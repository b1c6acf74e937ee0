// The duty of a place: who is on duty now, the weekly turns of its rota, and the swaps.

import { Editor, button } from "../device/editor.js";
import { reach } from "../live/reach.js";
import { hasSomePlaces, may, signedInPerson } from "../live/session.js";
import { placeAddress } from "../parts/address.js";
import { renew } from "../parts/arrange.js";
import { element } from "../parts/dom.js";
import { isolated } from "../parts/format.js";
import { manualLink } from "../parts/manual.js";
import { confirmed } from "../parts/notice.js";
import { t } from "../words/language.js";
import * as requests from "./requests.js";
import { PlaceTab, panel } from "./tab.js";
import { turnForm } from "./turn-form.js";
import { TURN_OPENINGS, USUAL_WAIT, nextText, timeText, warningsOf } from "./turns.js";

/** @param {Turn} one @param {Turn} other both as the node has written them */
const isSame = (one, other) => JSON.stringify(one) === JSON.stringify(other);

export class DutyView extends PlaceTab {
  #site;
  /** @type {string[]} Of the last change. */
  #warnings = [];
  #editors = { turn: new Editor(), swap: new Editor() };
  #part = {
    now: element("div.on-duty"),
    warnings: element("div.duty-warnings", { role: "status" }),
    turns: element("ul.turns"),
    swaps: element("ul.swaps"),
  };
  #stop = reach.onChange(() => {
    this.#warnings = [];
    if (this.places.length > 0) this.draw();
  });

  /** @param {Site} site @param {string} path */
  constructor(site, path) {
    super(path);
    this.#site = site;
    const part = this.#part;
    const phone = signedInPerson() ? element("a", { href: "#/phone", text: t("My phone") }) : null;
    const about = element("p.quiet", {}, `${t("A rota holds back only those whom it names. If nobody on duty can be reached, all of them are told.")} `, manualLink("use/duty.md#the-rota", t("Manual")));
    const addTurn = button("add-turn", t("Add a turn"), () => this.#edit({ who: [] }));
    const addSwap = button("add-swap", t("Add a swap"), () => this.#edit({ who: [], from: new Date(new Date(site.feed.now).setUTCSeconds(0, 0)).toISOString() }));
    this.element.classList.add("duty");
    this.panels.append(
      panel(t("On duty now"), [phone], part.now, part.warnings),
      element(
        "div.side-by-side",
        {},
        panel(t("Every week"), [addTurn], this.#editors.turn.element, part.turns, about),
        panel(t("Swaps"), [addSwap], this.#editors.swap.element, part.swaps, element("p.quiet", { text: t("A swap counts before the weekly turns, such as for a holiday or an illness.") })),
      ),
    );
  }

  draw() {
    const [part, places] = [this.#part, this.places];
    const { rota = [] } = places[0];
    const lines = places.filter((place) => place.rota).map((place) => this.#line(place));
    renew(part.now, lines.length > 0 ? lines : [element("p", { text: t("This place has no rota. Each phone hears by its own rules.") })]);
    const mayHaveHours = places.some(({ open }) => open) || (hasSomePlaces() && places[places.length - 1].path.includes("/"));
    const lacksHours = !mayHaveHours && rota.some(({ hours }) => TURN_OPENINGS.has(hours ?? ""));
    const warnings = [...warningsOf(rota, this.#warnings), ...(lacksHours ? [t("A turn follows the opening hours, but this place has none. Set them under “Calendar”.")] : [])];
    renew(part.warnings, warnings.map((text) => element("p.notice", { text })));
    // Both lists are in the order in which their turns count.
    const ranked = [...rota].sort((one, other) => Number(!one.hours) - Number(!other.hours));
    renew(part.turns, ranked.filter(({ from }) => !from).map((turn) => this.#item(turn)));
    renew(part.swaps, ranked.filter(({ from }) => from).map((turn) => this.#item(turn)));
  }

  /** @param {PlantPlace} place */
  #line(place) {
    const { on_duty: who = [], next_after: wait, path } = place;
    const first = who.length > 0 ? element("b", { dir: "auto", text: who[0] }) : element("span", { text: t("No turn covers this hour, so all who are on the rota are told.") });
    const source = place === this.places[0] ? null : element("a.quiet", { href: placeAddress(path, { tab: "duty" }), text: t`for all of ${isolated(path)}` });
    return element("p.setting-facts", {}, first, element("span.quiet", { text: nextText(who, wait) }), source);
  }

  /** @param {Turn} turn */
  #isOver({ until }) {
    return Date.parse(until ?? "") <= this.#site.feed.now;
  }

  /** @param {Turn} turn */
  #item(turn) {
    const { rota = [], next_after: wait } = this.places[0];
    const time = timeText(turn, rota) + (this.#isOver(turn) ? ` · ${t("this time is over")}` : "");
    const facts = element("p.setting-facts", {}, element("span.setting-more", { text: time }), element("b", { dir: "auto", text: turn.who[0] }), element("span.quiet", { text: nextText(turn.who, wait) }));
    const change = button("change-turn", t("Change"), () => this.#edit(turn));
    change.setAttribute("aria-label", `${t("Change")}: ${time}`);
    // A row stays while its markup is the same, and its button keeps the turn.
    return element("li.setting", { data: { turn: JSON.stringify(turn) } }, facts, may("operate") ? change : null);
  }

  /** @param {Turn} turn a new one has no names */
  async #edit(turn) {
    // A colleague may have added their phone a moment ago.
    await reach.now();
    if (this.places.length === 0) return;
    const { rota = [], next_after: wait = USUAL_WAIT } = this.places[0];
    const isNew = turn.who.length === 0;
    // Of two turns that overlap, the first counts, so a new one goes to the front.
    /** @param {Turn} typed @param {string} [after] */
    const put = (typed, after) => this.#change(isNew ? null : turn, (turns) => (isNew ? [typed, ...turns] : turns.map((one) => (isSame(one, turn) ? typed : one))), after);
    const remove = async () => {
      if (!(await confirmed(t("Remove this turn?"), `${timeText(turn, rota)}: ${turn.who.map(isolated).join(", ")}`, t("Remove")))) return false;
      await this.#change(turn, (turns) => turns.filter((one) => !isSame(one, turn)));
    };
    const form = turnForm(turn, { others: rota.filter((one) => !isSame(one, turn)), wait, now: () => this.#site.feed.now }, put);
    for (const editor of Object.values(this.#editors)) editor.close();
    this.#editors[turn.from ? "swap" : "turn"].open({ ...form, remove: isNew ? undefined : remove });
  }

  /**
   * Saves the rota without the swaps that are over.
   * @param {Turn | null} old the turn that changes
   * @param {(turns: Turn[]) => Turn[]} change
   * @param {string} [wait]
   */
  async #change(old, change, wait) {
    const own = await this.fresh();
    const turns = own.rota ?? [];
    if (old && !turns.some((one) => isSame(one, old))) {
      await this.show();
      throw new Error(t("somebody has changed this turn meanwhile"));
    }
    const { warnings = [] } = await requests.setRota(own.id, { rota: change(turns).filter((one) => !this.#isOver(one)), next_after: wait });
    this.#warnings = warnings;
    await this.show();
  }

  dispose() {
    this.#stop();
  }
}
