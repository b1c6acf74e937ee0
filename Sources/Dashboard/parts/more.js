// Keeps the controls that are rarely needed out of sight, until the user asks for them.

import { t } from "../words/language.js";
import { element } from "./dom.js";

/**
 * @param {string} act names the button
 * @param {Child[]} rare
 * @returns {HTMLElement[]} a button, and the controls that it shows and hides
 */
export function more(act, ...rare) {
  const rest = element("span.rare", { hidden: true }, ...rare);
  const toggle = element("button.button.small", { type: "button", text: t("More"), "aria-expanded": "false", data: { act } });
  toggle.addEventListener("click", () => {
    rest.hidden = !rest.hidden;
    toggle.setAttribute("aria-expanded", String(!rest.hidden));
  });
  return [toggle, rest];
}
