// Tells of alarms on every page: their number in the navigation and the tab's title, and new ones to screen readers.

import { alarms } from "../live/alarms.js";
import { byId, mark, say } from "../parts/dom.js";
import { explain } from "../parts/explain.js";
import { t } from "../words/language.js";
import { isActive, subjectOf } from "./facts.js";

const BADGE_MAX = 99;

/** @param {string} page the page's own title, or "" */
export function showTitle(page) {
  const active = alarms.list.filter(isActive);
  const badge = byId("open-count");
  badge.hidden = active.length === 0 && !alarms.trouble;
  mark(badge, "tone", alarms.trouble ? "unknown" : (active[0]?.priority ?? "none"));
  say(badge, alarms.trouble ? "?" : active.length > BADGE_MAX ? `${BADGE_MAX}+` : String(active.length));
  const name = page ? `${page} – Starling` : "Starling";
  const title = badge.hidden ? name : `(${alarms.trouble ? "?" : active.length}) ${name}`;
  if (document.title !== title) document.title = title;
}

/** @param {(text: string) => void} announce called for each alarm that becomes open */
export function announceAlarms(announce) {
  let known = new Set();
  alarms.onChange(() => {
    const open = alarms.list.filter((alarm) => alarm.state === "open");
    for (const alarm of open.filter(({ id }) => !known.has(id))) {
      const { device, metric } = subjectOf(alarm);
      announce(t`Alarm, ${t(alarm.priority)} priority: ${[device, metric, explain(alarm)].filter(Boolean).join(", ")}`);
    }
    known = new Set(open.map(({ id }) => id));
  });
}
