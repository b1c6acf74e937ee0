// The Limits panel: every limit with the number of series that it covers. Those that cover none come first.

import { limitRule, scopeText } from "../device/limits.js";
import * as requests from "../device/requests.js";
import { may } from "../live/session.js";
import { renew } from "../parts/arrange.js";
import { element, say } from "../parts/dom.js";
import { counted, isolated } from "../parts/format.js";
import { isAimedAt } from "../parts/hand.js";
import { confirmed, tell } from "../parts/notice.js";
import { t } from "../words/language.js";

export class LimitsPanel {
  #list = element("ul.limit-list", { tabindex: "-1" });
  #said = element("p.quiet", { text: t("asking…") });
  element = element("section.panel.wide.limits", { "aria-label": t("Limits") }, element("h2", { text: t("Limits") }), this.#list, this.#said);
  #round = 0;

  /** @param {boolean} isAsked whether the user caused the change, which then shows even under the pointer */
  async ask(isAsked = false) {
    const round = ++this.#round;
    try {
      const limits = await requests.limits();
      if (round !== this.#round || (!isAsked && isAimedAt(this.#list))) return;
      limits.sort((one, other) => Number(other.covers === 0) - Number(one.covers === 0));
      const byID = new Map(limits.map((limit) => [limit.id, limit]));
      renew(this.#list, limits.map((limit) => this.#item(limit, byID.get(limit.instead_of ?? ""))));
      say(this.#said, limits.length === 0 ? t("There is none. “Add limit” on a device's page sets one.") : "");
    } catch (error) {
      say(this.#said, t`Not known: ${error.message}.`);
    }
  }

  /** @param {ValueLimit} limit @param {ValueLimit} [original] the limit to which it is an exception */
  #item(limit, original) {
    const { id, covers, warning } = limit;
    const remove = element("button.button.small", { type: "button", text: t("Remove"), "aria-label": t`Remove the limit on ${scopeText(limit)}`, on: { click: () => this.#remove(limit) } });
    const facts = element(
      "p.setting-facts",
      {},
      element("b", { text: scopeText(limit), title: id }),
      element("span", { text: limitRule(limit, "") }),
      original ? element("span", { text: t`instead of the limit on ${scopeText(original)}` }) : null,
      covers ? element("span.quiet", { text: t`covers ${counted(covers, "series", "series")}` }) : null,
      limit.advice ? element("span.setting-more.quiet", { text: t`What to do: ${isolated(limit.advice)}` }) : null,
      covers === 0 ? element("span.setting-more.setting-state", { text: t`Warning: ${warning ?? t("it covers no series")}` }) : null,
    );
    return element("li.setting", { data: { limit: id, tone: covers === 0 ? "medium" : "none" } }, facts, may("operate") ? remove : null);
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
    await this.ask(true);
  }
}
