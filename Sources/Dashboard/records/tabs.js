// The heading of the pages under "Explore", with the links between them.

import { element } from "../parts/dom.js";
import { t } from "../words/language.js";

const TABS = { compare: t("Compare"), use: t("Use"), log: t("Monthly log"), "hand-over": t("Hand-over"), changes: t("Changes"), protection: t("Protection"), wall: t("Wall") };

/** @param {keyof typeof TABS} page */
export function tabs(page) {
  const links = Object.entries(TABS).map(([name, text]) => element("a", { href: `#/${name}`, text, "aria-current": name === page && "page" }));
  return element("header.page-head", {}, element("h1", { text: TABS[page] }), element("nav.tabs", { "aria-label": t("Explore") }, ...links));
}
