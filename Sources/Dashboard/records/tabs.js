// The links between the pages that share a link in the header.

import { headOf } from "../pages/routes.js";
import { element } from "../parts/dom.js";
import { t } from "../words/language.js";

const TABS = {
  limits: t("Limits"), due: t("Due"),
  anomalies: t("Past alarms"), log: t("Monthly log"), "hand-over": t("Hand-over"), changes: t("Changes"),
  compare: t("Compare"), use: t("Use"), wall: t("Wall"),
  cluster: t("State"), models: t("Models"),
};

/** @param {keyof typeof TABS} page */
export function tabLinks(page) {
  const own = Object.entries(TABS).filter(([name]) => headOf(name) === headOf(page));
  return element("nav.tabs", { "aria-label": t("Related pages") }, ...own.map(([name, text]) => element("a", { href: `#/${name}`, text, "aria-current": name === page && "page" })));
}

/**
 * A page's heading, with the links.
 * @param {keyof typeof TABS} page
 */
export const tabs = (page) => element("header.page-head", {}, element("h1", { text: TABS[page] }), tabLinks(page));
