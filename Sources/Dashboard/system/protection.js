// The Protection panel: limits that watch nothing, alarms that would reach nobody, and series without a limit.

import { json } from "../live/api.js";
import { names } from "../live/names.js";
import { renew } from "../parts/arrange.js";
import { element, say } from "../parts/dom.js";
import { count, isolated } from "../parts/format.js";
import { t } from "../words/language.js";

const GAPS_MAX = 200;
const ALL_HOURS = "00:00-24:00";

/** @param {ProtectionGap} gap */
function gapText({ what, limit = "", hours = [] }) {
  if (what === "no_limit") return t("It has no limit.");
  if (what === "idle_limit") return t`The limit ${limit} watches nothing. Check its metric, devices and place.`;
  if (hours[0] === ALL_HOURS) return t("Its alarm would reach nobody. Check the receivers, their rules and the mutes.");
  return t`Its alarm would reach nobody in these hours: ${hours.join(", ")}.`;
}

/** @param {ProtectionGap} gap */
function gapItem(gap) {
  const { device_id: id, type, place = "" } = gap;
  const subject = [place, ...(id === null ? [type] : [names.device(id), names.metric(id, type)])];
  return element(
    "li.setting",
    { data: { gap: gap.what, tone: gap.fault ? "medium" : "none" } },
    element("b", { text: subject.filter(Boolean).map(isolated).join(" · ") }),
    element(gap.fault ? "span.setting-state" : "span.quiet", { text: gapText(gap) }),
  );
}

export class ProtectionPanel {
  #faults = element("ul");
  #others = element("ul");
  #summary = element("summary");
  #folded = element("details", {}, this.#summary, this.#others);
  #said = element("p.quiet", { text: t("asking…") });
  element = element("section.panel.wide.protection", { "aria-label": t("Protection") }, element("h2", { text: t("Protection") }), this.#faults, this.#said, this.#folded);

  constructor() {
    this.#folded.hidden = true;
  }

  async ask() {
    try {
      this.#show(await json(`/protection?limit=${GAPS_MAX}`));
    } catch (error) {
      say(this.#said, t`Not known: ${error.message}.`);
    }
  }

  /** @param {{gaps: ProtectionGap[], total: number}} answer */
  #show({ gaps, total }) {
    const faults = gaps.filter((gap) => gap.fault);
    renew(this.#faults, faults.map(gapItem));
    renew(this.#others, gaps.filter((gap) => !gap.fault).map(gapItem));
    this.#folded.hidden = faults.length === gaps.length;
    say(this.#summary, t`Series without a limit, or with quiet hours: ${count(total - faults.length)}`);
    const notes = [faults.length === 0 && t("No limit is cut off from its series or its receivers."), total > gaps.length && t`The lists show the first ${count(gaps.length)} of ${count(total)}.`];
    say(this.#said, notes.filter(Boolean).join(" "));
  }
}
