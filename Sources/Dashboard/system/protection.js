// The Protection panel: limits that watch nothing, alarms that would reach nobody, and series without a limit.

import { json, query } from "../live/api.js";
import { names } from "../live/names.js";
import { deviceAddress } from "../parts/address.js";
import { renew } from "../parts/arrange.js";
import { element, say } from "../parts/dom.js";
import { count, isolated } from "../parts/format.js";
import { t } from "../words/language.js";

const GAPS_MAX = 200;
const ALL_HOURS = "00:00-24:00";

/** @param {ProtectionGap} gap */
function gapText({ what, limit = "", hours = [], fallback }) {
  if (what === "no_limit") return t("No limit");
  if (what === "idle_limit") return t`The limit ${limit} watches nothing. Check its metric, devices and place.`;
  if (what === "no_silence") return t("Its value holds so long that it can stop for days without an alarm.");
  if (fallback) return t`Only the fallback ${isolated(fallback)} would get its alarm in these hours: ${hours.join(", ")}.`;
  if (hours[0] === ALL_HOURS) return t("Its alarm would reach nobody. Check the receivers, their rules and the mutes.");
  return t`Its alarm would reach nobody in these hours: ${hours.join(", ")}.`;
}

/** @param {ProtectionGap} gap */
function gapItem(gap) {
  const { device_id: id, type, place = "" } = gap;
  const text = (id === null ? [type] : [names.device(id), names.metric(id, type)]).map(isolated).join(" · ");
  return element(
    "li.setting",
    { data: { gap: gap.what, tone: gap.fault ? "medium" : "none" } },
    id === null ? element("b", { text }) : element("a", { href: deviceAddress(id), text }),
    place ? element("bdi.quiet", { text: place }) : null,
    element(gap.fault ? "span.setting-more.setting-state" : "span", { text: gapText(gap) }),
  );
}

export class ProtectionPanel {
  #faults = element("ul");
  #others = element("ul");
  #summary = element("summary");
  #folded = element("details", {}, this.#summary, this.#others);
  #said = element("p.quiet", { text: t("asking…") });
  #round = 0;
  element;

  /** @param {HTMLElement} head @param {boolean} isUnfolded whether the gaps that are no faults show at once */
  constructor(head = element("h2", { text: t("Protection") }), isUnfolded = false) {
    this.element = element("section.panel.wide.protection", { "aria-label": t("Protection") }, head, this.#faults, this.#said, this.#folded);
    [this.#folded.hidden, this.#folded.open] = [true, isUnfolded];
  }

  async ask(place = "") {
    const round = ++this.#round;
    try {
      const answer = await json(`/protection${query({ limit: GAPS_MAX, place })}`);
      if (round === this.#round) this.#show(answer);
    } catch (error) {
      if (round === this.#round) say(this.#said, t`Not known: ${error.message}.`);
    }
  }

  /** @param {{gaps: ProtectionGap[], total: number}} answer */
  #show({ gaps, total }) {
    const faults = gaps.filter((gap) => gap.fault);
    renew(this.#faults, faults.map(gapItem));
    renew(this.#others, gaps.filter((gap) => !gap.fault).map(gapItem));
    this.#folded.hidden = faults.length === gaps.length;
    say(this.#summary, t`Series without a limit, with quiet hours, with values that hold for days, or left to the fallback: ${count(total - faults.length)}`);
    const notes = [faults.length === 0 && t("No limit is cut off from its series or its receivers."), total > gaps.length && t`The lists show the first ${count(gaps.length)} of ${count(total)}.`];
    say(this.#said, notes.filter(Boolean).join(" "));
  }
}
