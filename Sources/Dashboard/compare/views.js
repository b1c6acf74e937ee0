// The comparisons that people have saved under a name.

import { field, input } from "../device/editor.js";
import { entries, journal } from "../live/journal.js";
import { hasSomePlaces, may } from "../live/session.js";
import { currentQuery } from "../parts/address.js";
import { element } from "../parts/dom.js";
import { add, withdraw } from "../records/entries.js";
import { t } from "../words/language.js";

/** @param {string} device one of the chart's. A person of some places can save only what is about one of their devices. */
export function viewForm(device) {
  const name = input("name", "", { required: "", maxlength: "80" });
  const save = () => add("view", { name: name.value.trim(), query: String(currentQuery()), device_id: hasSomePlaces() ? device : undefined });
  return { title: t("Save this view"), fields: [field(t("Name"), name)], save };
}

export class SavedViews {
  #list = element("ul.buttons");
  element = element("section.saved-views", { hidden: true }, element("h2", { text: t("Saved views") }), this.#list);
  dispose = journal.onChange(() => this.ask());

  async ask() {
    const views = await entries("/views").catch(() => null);
    if (!views) return;
    this.element.hidden = views.length === 0;
    this.#list.replaceChildren(...views.sort((one, other) => String(one.name).localeCompare(String(other.name))).map(item));
  }
}

/** @param {JournalEntry} view */
function item(view) {
  const remove = element("button.link", { type: "button", text: "✕", "aria-label": t`Remove ${view.name}`, on: { click: () => withdraw(view) } });
  return element("li", {}, element("a", { href: `#/compare?${view.query}`, dir: "auto", text: view.name }), may("operate") ? remove : null);
}
