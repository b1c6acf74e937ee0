// Renames a place, or moves it into another.

import { Editor, field, input, select } from "../device/editor.js";
import { json } from "../live/api.js";
import { names } from "../live/names.js";
import { reach } from "../live/reach.js";
import { hasSomePlaces, may } from "../live/session.js";
import { element } from "../parts/dom.js";
import { isolated } from "../parts/format.js";
import { tell } from "../parts/notice.js";
import { t } from "../words/language.js";

/** A move rewrites the place of every device below it. */
export const MOVE_MILLISECONDS = 120000;

export class PlaceEditor {
  #editor = new Editor();
  #open = element("button.button", { type: "button", text: t("Rename or move a place"), data: { act: "edit-place" }, on: { click: () => this.#ask() } });
  #help = element("div.sheet-help", {}, element("h2", { text: t("Places") }), element("p.quiet", { text: t("A place keeps its devices, limits, notes, people and receivers when you rename or move it.") }));
  element = element("section.panel.sheet.place-editor", { "aria-label": t("Places") }, this.#help, element("div.buttons", {}, may("operate") ? this.#open : null), this.#editor.element);
  #chosen;

  /** @param {() => string} chosen the path with which the form opens */
  constructor(chosen) {
    this.#chosen = chosen;
    this.element.hidden = !may("operate");
  }

  async #ask() {
    try {
      /** @type {PlantPlace[]} */
      const places = await json("/places");
      const offered = places.filter((place) => place.parent || !hasSomePlaces());
      if (offered.length === 0) return tell(t("There is no place that you can rename."), "bad");
      this.#editor.open(placeForm(places, offered, this.#chosen()));
    } catch (error) {
      tell(t`Not done: ${error.message}.`, "bad");
    }
  }
}

/** @param {PlantPlace[]} places @param {PlantPlace[]} offered @param {string} path */
function placeForm(places, offered, path) {
  const which = select("place", offered.find((one) => one.path === path)?.id ?? "", offered.map((one) => [one.id, one.path]));
  const [name, parent] = [input("name", "", { required: "" }), select("parent", "", [])];
  const fill = () => {
    const place = offered[which.selectedIndex];
    const inside = new Set([place.id]);
    // The node lists each place before those below it.
    for (const one of places) if (inside.has(one.parent ?? "")) inside.add(one.id);
    const choices = [...(hasSomePlaces() ? [] : [{ id: "", path: t("No other place") }]), ...places.filter((one) => !inside.has(one.id))];
    parent.replaceChildren(...choices.map((one) => element("option", { value: one.id, text: one.path })));
    [name.value, parent.value] = [place.name, place.parent ?? ""];
  };
  which.addEventListener("change", fill);
  fill();
  const save = async () => {
    const moved = await json(`/places/${which.value}`, { method: "PATCH", body: { name: name.value, parent: parent.value || null }, timeout: MOVE_MILLISECONDS });
    tell(t`${isolated(offered[which.selectedIndex].path)} is now ${isolated(moved.path)}.`);
    await Promise.all([names.refresh(), reach.now()]);
    if (path) location.hash = `#/names?${new URLSearchParams({ place: moved.path })}`;
  };
  const hint = element("p.editor-hint", { text: t("After a move, the limits, people and receivers of the new place around it apply, and no longer those of the old one.") });
  return { title: t("Rename or move a place"), fields: [field(t("Place"), which), field(t("New name"), name), field(t("Lies in"), parent), hint], save };
}
