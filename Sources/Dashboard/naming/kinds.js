// Suggests kinds of equipment, and offers the limit of a starter kind. It sets none unasked.

import { sharedPlace } from "../alarms/facts.js";
import { button } from "../device/editor.js";
import { limitRule, newLimit, scopeText } from "../device/limits.js";
import * as requests from "../device/requests.js";
import { kindKey, names } from "../live/names.js";
import { hasSomePlaces } from "../live/session.js";
import { element } from "../parts/dom.js";
import { counted, isolated } from "../parts/format.js";
import { tell } from "../parts/notice.js";
import { t } from "../words/language.js";
import { STARTERS } from "./starters.js";

/** Equipment with more temperatures gets offers for the commonest. */
const METRICS_MAX = 3;
/** @type {Map<string, {unit: string, from(celsius: number): number}>} */
const SCALES = new Map([
  ["c", { unit: "°C", from: (celsius) => celsius }],
  ["f", { unit: "°F", from: (celsius) => Math.round(celsius * 1.8 + 32) }],
  ["k", { unit: "K", from: (celsius) => Math.round(celsius + 273.15) }],
]);
const NOT_MEASURED = /set.?p|target|soll|dew|taupunkt|\.state$/i;
/** The end of a metric's name that betrays another scale than Celsius. */
const OTHER_SCALE = /(fahrenheit|kelvin|(temp(erature)?|[^a-z])[fk])$/i;

/** The kinds in use, then the starter kinds. */
export function kindSuggestions() {
  const used = new Set(names.kinds().map(kindKey));
  return [...names.kinds(), ...STARTERS.filter(({ id, name }) => !used.has(id) && !used.has(kindKey(name))).map(({ name }) => name)];
}

/** @param {string} id @param {string} type @returns {string | null} the letter of a temperature's scale, "" if it has no unit, "?" if that is in doubt */
function scaleOf(id, type) {
  const unit = names.unit(id, type).normalize("NFKC").toLowerCase().replace(/°|deg(rees?)?|\s/g, "").replace(/^(c)el(sius)?$|^(f)ahrenheit$|^(k)elvin$/, "$1$3$4");
  if (NOT_MEASURED.test(type) || names.role(id, type) === "dropped") return null;
  if (SCALES.has(unit)) return unit;
  if (!/temp/i.test(`${type} ${names.metric(id, type)}`)) return null;
  return unit || OTHER_SCALE.test(type) ? "?" : "";
}

/** @param {Device[]} devices @returns {[string, string[]][]} each temperature with its scale on each device, the commonest first */
function temperatures(devices) {
  /** @type {Map<string, string[]>} */
  const found = new Map();
  for (const { id, metrics } of devices) {
    for (const type of metrics.keys()) {
      const scale = scaleOf(id, type);
      if (scale !== null) (found.get(type) ?? found.set(type, []).get(type))?.push(scale);
    }
  }
  return [...found].sort((one, other) => other[1].length - one[1].length).slice(0, METRICS_MAX);
}

export class StarterOffers {
  #list = element("ul");
  element = element("div.starters", { role: "group", "aria-label": t("Suggested limits"), hidden: true }, this.#list, button("no-starter", t("Not now"), () => this.#show([])));
  #site;
  #changed;
  #round = 0;

  /** @param {Site} site @param {() => unknown} [changed] called when a limit has been set */
  constructor(site, changed) {
    this.#site = site;
    this.#changed = changed;
  }

  /** @param {string[]} kinds those that a person has just given to devices */
  async offer(kinds) {
    const round = ++this.#round;
    const known = kinds.flatMap((kind) => STARTERS.filter(({ id, name }) => [id, kindKey(name)].includes(kindKey(kind))).map((starter) => ({ kind, starter })));
    // Without the list of limits, an offer might double one.
    const limits = known.length > 0 ? await requests.limits().catch(() => null) : null;
    const lacking = known.filter(({ kind }) => limits?.every((limit) => kindKey(limit.kind ?? "") !== kindKey(kind)));
    if (round === this.#round) this.#show(lacking.flatMap(({ kind, starter }) => this.#items(kind, starter)));
  }

  /** @param {Element[]} items */
  #show(items) {
    this.#list.replaceChildren(...items);
    this.element.hidden = items.length === 0;
  }

  /** @param {string} kind @param {StarterKind} starter */
  #items(kind, starter) {
    const devices = [...this.#site.fleet.devices].filter(({ id }) => kindKey(names.kind(id)) === kindKey(kind));
    const place = hasSomePlaces() ? sharedPlace(devices.map(({ id }) => id)) : undefined;
    if (place === "") return [];
    return temperatures(devices).map(([type, scales]) => {
      const letters = new Set(scales.map((letter) => letter || "c"));
      const scale = letters.size === 1 ? SCALES.get([...letters][0]) : undefined;
      const item = element("li", { data: { kind: kindKey(kind) } });
      if (!scale) {
        item.append(element("p", { text: t`No limit is suggested for ${isolated(type)} of the kind “${isolated(kind)}”, because its units differ or are unclear.` }));
        return item;
      }
      const [low, high] = [starter.low, starter.high].map((bound) => (bound === null ? null : scale.from(bound)));
      const limit = { ...newLimit(starter.id, type), devices: "*", kind, place, low, high, for: starter.for, priority: starter.priority, advice: starter.advice };
      const notes = [counted(scales.length, "device"), scales.includes("") && t("This assumes °C where no unit is set"), t`What to do: ${starter.advice}`];
      const set = button("starter", t("Set this limit"), () => this.#set(limit, scale.unit, item));
      set.classList.add("primary");
      const facts = [element("b", { text: t`Suggested limit on ${scopeText(limit)}` }), element("span", { text: limitRule(limit, scale.unit) }), element("span.quiet", { text: notes.filter(Boolean).join(" · ") })];
      item.append(element("p", {}, ...facts), set);
      return item;
    });
  }

  /** @param {ValueLimit} limit @param {string} unit @param {Element} item */
  async #set(limit, unit, item) {
    if (item.hasAttribute("aria-busy")) return;
    item.setAttribute("aria-busy", "true");
    try {
      await requests.putLimit(limit);
      tell(t`Saved: ${`${scopeText(limit)} · ${limitRule(limit, unit)}`}.`);
      this.#show([...this.#list.children].filter((one) => one !== item));
      this.#changed?.();
    } catch (error) {
      tell(t`Not done: ${error.message}.`, "bad");
    }
    item.removeAttribute("aria-busy");
  }
}
