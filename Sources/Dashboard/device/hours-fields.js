// The hours in a limit's form: all, those in which the device's place is open or closed, or typed ones.

import { names } from "../live/names.js";
import { hasSomePlaces } from "../live/session.js";
import { placeAddress } from "../parts/address.js";
import { element } from "../parts/dom.js";
import { isolated } from "../parts/format.js";
import { around, places } from "../places/requests.js";
import { t } from "../words/language.js";
import { OPENINGS, USUAL_HOURS, hoursText, writtenHours } from "./clause-words.js";
import { VERBATIM, field, input, select, suggestions } from "./editor.js";

export class HoursFields {
  element;
  #device;
  #saved;
  #kind;
  #typed;
  #typedField;
  #hint = element("p.editor-hint.hours-hint", { role: "status" });

  /** @param {string} device @param {string} saved the limit's hours, as the node writes them */
  constructor(device, saved) {
    this.#device = device;
    this.#saved = saved;
    const isTyped = saved !== "" && !OPENINGS.has(saved);
    this.#kind = select("hours-kind", isTyped ? "typed" : saved, [["", t("at all hours")], ...OPENINGS, ["typed", t("only in these hours…")]]);
    this.#typed = input("hours", isTyped ? hoursText(saved) : "", { size: "32", ...VERBATIM });
    this.#typedField = field(t("Only in these hours"), this.#typed);
    this.element = element("div", {}, field(t("The limit applies"), this.#kind), this.#typedField, suggestions(this.#typed, USUAL_HOURS.map(hoursText)), this.#hint);
    this.#kind.addEventListener("change", () => this.#show());
    this.#show();
  }

  get canRest() {
    return this.#kind.value !== "";
  }

  async #show() {
    const kind = this.#kind.value;
    this.#typedField.hidden = kind !== "typed";
    this.#hint.replaceChildren(kind === "typed" ? t`By the plant's clock, such as ${hoursText(USUAL_HOURS[1])}.` : "");
    if (!OPENINGS.has(kind)) return;
    const words = await this.#calendarWords();
    if (kind === this.#kind.value) this.#hint.replaceChildren(...words);
  }

  /** Says which hours the device's place has, since a limit on a place without any applies day and night. */
  async #calendarWords() {
    const place = names.place(this.#device);
    if (!place) return [t("This device has no place, so the limit applies to it at all hours.")];
    const all = await places().catch(() => null);
    const giver = around(all ?? [], place).find(({ open }) => open);
    const isUnknown = !all || (hasSomePlaces() && around(all, place).at(-1)?.path.includes("/"));
    const none = isUnknown ? t("Each device follows the calendar of its place.") : t`${isolated(place)} has no opening hours yet, so the limit applies day and night.`;
    const text = giver?.open ? t`${isolated(giver.path)} is open ${hoursText(giver.open)}, except on holidays.` : none;
    // The link opens beside the form, which would otherwise be lost.
    return [`${text} `, element("a", { href: placeAddress(giver?.path ?? place, { tab: "calendar" }), target: "calendar", text: t("Calendar") })];
  }

  /** @param {Fault} fault @returns {string | undefined} */
  read(fault) {
    const typed = this.#typed;
    if (this.#kind.value !== "typed") return this.#kind.value || undefined;
    const written = typed.value && typed.value === typed.defaultValue ? this.#saved : writtenHours(typed.value);
    if (!written) throw fault(typed, t`write the hours like ${hoursText(USUAL_HOURS[1])}`);
    return written;
  }
}
