// The line of an alarm that says which receivers were told, and why the others were not.

import { element } from "../parts/dom.js";
import { isolated, when } from "../parts/format.js";
import { t } from "../words/language.js";

/** @param {Delivery} delivery */
function wordsOf({ receiver, state, at, detail: given = "" }) {
  const detail = t(given).replace(/^by the rule/, t("by the rule"));
  const name = isolated(receiver);
  const time = at ? when(Date.parse(at)) : "";
  const until = time && t` until ${time}`;
  const why = detail ? `: ${isolated(detail)}` : "";
  switch (state) {
    case "sent": return [detail, t`sent to ${name}`, time].filter(Boolean).join(" ");
    case "held": return t`${name}: held${until}${detail ? ` ${isolated(detail)}` : ""}`;
    case "failing": return t`${name}: failing${why}`;
    case "muted": return t`muted${until}${why}`;
    default: return `${name}: ${t(state)}${until}${why}`;
  }
}

export class DeliveryLine {
  element = element("p.alarm-delivery");
  #shown = "[]";
  #hasAppeared = false;

  /** @param {Delivery[]} deliveries @param {boolean} isStill whether the line must keep its height */
  show(deliveries, isStill) {
    // A mute reads the same for every receiver, so it is said once.
    const parts = [...new Map(deliveries.map((delivery) => [wordsOf(delivery), delivery.state]))];
    const shown = JSON.stringify(parts);
    const { style } = this.element;
    if (!isStill) style.height = "";
    else if (shown !== this.#shown && this.#hasAppeared) style.height ||= `${this.element.getBoundingClientRect().height}px`;
    this.#hasAppeared = true;
    if (shown === this.#shown) return;
    this.#shown = shown;
    this.element.replaceChildren(...parts.map(([text, state]) => element("span", { text, data: { delivery: state } })));
  }
}
