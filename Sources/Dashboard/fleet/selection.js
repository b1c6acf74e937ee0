// Selects devices on the first page, and gives them all a kind, a place or dates of calibration as one change.

import { MOVE_MILLISECONDS } from "../changes/places.js";
import { Editor, button, field, input, mistake, suggestions } from "../device/editor.js";
import { calibrationFields } from "../due/forms.js";
import { json } from "../live/api.js";
import { names } from "../live/names.js";
import { StarterOffers, kindSuggestions } from "../naming/kinds.js";
import { element, say } from "../parts/dom.js";
import { count, counted } from "../parts/format.js";
import { tell } from "../parts/notice.js";
import { t } from "../words/language.js";

export class Selection {
  element;
  isOpen = false;
  #ids;
  #changed;
  #offers;
  #editor = new Editor();
  /** @type {Device[]} */
  #shown = [];
  #all = button("select-all", "", () => this.#selectShown());
  #none = button("select-none", t("Select none"), () => this.#clear());
  #said = element("span", { role: "status" });

  /** @param {Site} site @param {Set<string>} ids the selected devices, which the cards and rows show @param {() => void} changed */
  constructor(site, ids, changed) {
    this.#ids = ids;
    this.#changed = changed;
    this.#offers = new StarterOffers(site);
    this.element = element("div.selecting", {}, this.#editor.element, this.#offers.element);
  }

  open() {
    const [kind, place] = [input("kind", "", { size: "14", autocapitalize: "off" }), input("place", "")];
    const dates = calibrationFields();
    const calibration = element("details.editor-more", {}, element("summary", { text: t("Calibration") }), element("div", {}, ...dates.fields));
    const bar = element("div.selecting-bar", {}, this.#all, this.#none, this.#said);
    const hint = element("p.editor-hint", { text: t("Click devices, or search and select all that are shown. An empty field changes nothing, and “-” removes a value.") });
    this.#editor.open({
      title: t("Kind and place of many devices"),
      fields: [bar, field(t("Kind"), kind), suggestions(kind, kindSuggestions()), field(t("Place"), place), suggestions(place, names.places()), calibration, hint],
      save: () => this.#save([kind, place], dates.read()),
      closed: () => {
        this.isOpen = false;
        this.#clear();
      },
    });
    this.isOpen = true;
    // The focus in a field would open a phone's keyboard over the devices.
    this.#all.focus();
    this.#show();
  }

  close() {
    this.#editor.close();
  }

  /** @param {Device[]} devices those that the search and the filters let through */
  set shown(devices) {
    this.#shown = devices;
    this.#count();
  }

  /** @param {string} id */
  toggle(id) {
    if (!this.#ids.delete(id)) this.#ids.add(id);
    this.#show();
  }

  #selectShown() {
    for (const { id } of this.#shown) this.#ids.add(id);
    this.#show();
  }

  #clear() {
    this.#ids.clear();
    this.#show();
  }

  #show() {
    this.#count();
    this.#changed();
  }

  #count() {
    const { size } = this.#ids;
    const unseen = size && size - this.#shown.filter(({ id }) => this.#ids.has(id)).length;
    say(this.#all, t`Select all ${count(this.#shown.length)} shown`);
    say(this.#said, t`${count(size)} selected` + (unseen > 0 ? t`, ${count(unseen)} of them not shown` : ""));
  }

  /** @param {HTMLInputElement[]} controls @param {Record<string, string | null>} dates */
  async #save(controls, dates) {
    const filled = controls.filter((one) => one.value.trim());
    if (this.#ids.size === 0) throw mistake(this.#all, t("select at least one device"));
    if (filled.length + Object.keys(dates).length === 0) throw mistake(controls[0], t("type a kind, a place or a date"));
    const set = { ...dates, ...Object.fromEntries(filled.map((one) => [one.name, one.value.trim() === "-" ? null : one.value.trim()])) };
    const edits = [...this.#ids].map((id) => ({ what: "device", id, set }));
    await json("/changes", { method: "POST", body: { edits }, timeout: MOVE_MILLISECONDS });
    tell(t`Saved for ${counted(edits.length, "device")}. You can undo that under “Changes”.`);
    await names.refresh();
    if (set.kind) this.#offers.offer([set.kind]);
  }
}
