// The Limits panel: the limits of the plant or of a place. Those that cover none come first.

import { deviceOf, limitRule, scopeText } from "../device/limits.js";
import * as requests from "../device/requests.js";
import { names } from "../live/names.js";
import { hasSomePlaces, may } from "../live/session.js";
import { deviceAddress } from "../parts/address.js";
import { renew } from "../parts/arrange.js";
import { element, say } from "../parts/dom.js";
import { counted, isolated } from "../parts/format.js";
import { isAimedAt } from "../parts/hand.js";
import { confirmed, tell } from "../parts/notice.js";
import { quoted, t } from "../words/language.js";
import { belongsTo, exampleOf, limitsIn } from "./reach.js";

export class LimitsPanel {
  #list = element("ul.limit-list", { tabindex: "-1" });
  #said = element("p.quiet", { text: t("asking…") });
  element = element("section.panel.wide.limits", { "aria-label": t("Limits") }, element("h2", { text: t("Limits") }), this.#list, this.#said);
  #round = 0;
  #place = "";
  #site;
  #removed;

  /** @param {Site} site @param {() => unknown} removed */
  constructor(site, removed) {
    this.#site = site;
    this.#removed = removed;
  }

  /** @param {string} place @param {boolean} isAsked whether the user caused the change, which then shows even under the pointer */
  async ask(place, isAsked) {
    const round = ++this.#round;
    this.#place = place;
    if (place && !names.isKnown) return;
    try {
      const all = await requests.limits();
      const limits = await limitsIn(all, place);
      if (round !== this.#round || (!isAsked && isAimedAt(this.#list))) return;
      limits.sort((one, other) => Number(other.covers === 0) - Number(one.covers === 0));
      renew(this.#list, limits.map((limit) => this.#item(limit, all)));
      say(this.#said, limits.length === 0 ? t("There is none. “Add limit” on a device's page sets one.") : "");
    } catch (error) {
      say(this.#said, t`Not known: ${error.message}.`);
    }
  }

  /** @param {ValueLimit} limit @param {ValueLimit[]} all */
  #item(limit, all) {
    const { id, covers, warning, type } = limit;
    const original = limit.instead_of ? all.find((one) => one.id === limit.instead_of) : undefined;
    const home = names.place(deviceOf(limit));
    const example = exampleOf(limit, all, this.#site.fleet.devices, this.#place);
    // A limit that also guards other places must not be removed from the page of one.
    const isOwn = belongsTo(limit, this.#place) && (!hasSomePlaces() || Boolean(deviceOf(limit) || limit.place));
    const change = element("a.button.small", { href: deviceAddress(example, { type, edit: "limit", limit: id }), text: t("Change"), "aria-label": t`Change the limit on ${scopeText(limit)}` });
    const remove = element("button.button.small", { type: "button", text: t("Remove"), "aria-label": t`Remove the limit on ${scopeText(limit)}`, on: { click: () => this.#remove(limit) } });
    const facts = element(
      "p.setting-facts",
      {},
      element("b", { text: scopeText(limit), title: id }),
      home && home !== this.#place && !limit.place ? element("bdi.quiet", { text: home }) : null,
      element("span", { text: limitRule(limit, names.unit(example, type), example || limit.devices) }),
      original ? element("span", { text: t`instead of the limit on ${scopeText(original)}` }) : null,
      isOwn ? null : element("span.quiet", { text: t("shared with other places") }),
      covers && isOwn ? element("span.quiet", { text: t`covers ${counted(covers, "series", "series")}` }) : null,
      limit.advice ? element("span.setting-more.quiet", { text: t`What to do: ${isolated(limit.advice)}` }) : null,
      covers === 0 ? element("span.setting-more.setting-state", { text: t`Warning: ${quoted(warning) ?? t("it covers no series")}` }) : null,
    );
    return element("li.setting", { data: { limit: id, tone: covers === 0 ? "medium" : "none" } }, facts, may("operate") && example ? change : null, may("operate") && isOwn ? remove : null);
  }

  /** @param {ValueLimit} limit */
  async #remove(limit) {
    if (!(await confirmed(t`Remove the limit on ${scopeText(limit)}?`, `${limitRule(limit, "")}.`, t("Remove")))) return;
    try {
      await requests.deleteLimit(limit.id);
      tell(t`Removed the limit on ${scopeText(limit)}.`);
      this.#list.focus({ preventScroll: true });
    } catch (error) {
      tell(t`Not done: ${error.message}.`, "bad");
    }
    await Promise.all([this.ask(this.#place, true), this.#removed()]);
  }
}
