// The Receivers panel: who is told of alarms, by which rules, whether that works, and the mutes in force.

import { muteText } from "../alarms/banner.js";
import { reach } from "../live/reach.js";
import { renew } from "../parts/arrange.js";
import { element, say } from "../parts/dom.js";
import { counted, isolated } from "../parts/format.js";
import { t } from "../words/language.js";

/** @param {Receiver} receiver */
function receiverItem({ name, form, state, waiting, last_error, rules = [], fallback, via }) {
  const isFailing = state === "failing";
  return element(
    "li.setting",
    { data: { receiver: name, tone: isFailing ? "high" : "none" } },
    element("b", { dir: "auto", text: name }),
    form === name ? null : element("span.quiet", { text: form }),
    element("span.setting-state", { text: `${isFailing ? t("failing") : t("no failure known")}${waiting > 0 ? t`, ${counted(waiting, "message")} waiting` : ""}` }),
    last_error ? element("span.setting-more.setting-state", { dir: "auto", text: last_error }) : null,
    via ? element("span.setting-more.quiet", { text: t`Its messages go through node ${via}.` }) : null,
    rules.length > 0 ? element("span.setting-more.quiet", { text: t`Rules: ${rules.map((rule) => `“${isolated(rule)}”`).join(", ")}` }) : null,
    fallback ? element("span.setting-more", { text: t("Fallback: it gets the high alarms that no receiver takes.") }) : null,
  );
}

/** @param {Mute} mute */
function muteItem(mute) {
  return element("li.setting", { data: { tone: "medium" } }, element("span.setting-state", { text: muteText(mute) }), element("bdi", { text: mute.reason }));
}

export class ReceiversPanel {
  #list = element("ul");
  #said = element("p.quiet");
  element = element("section.panel.wide.receivers", { "aria-label": t("Receivers") }, element("h2", { text: t("Receivers") }), this.#list, this.#said);

  show() {
    const { receivers, mutes, trouble } = reach;
    renew(this.#list, [...(receivers ?? []).map(receiverItem), ...mutes.map(muteItem)]);
    const notes = [
      !receivers && (trouble ? t`Not known: ${trouble}.` : t("asking…")),
      receivers?.length === 0 && t("There is none, so alarms show only on these pages. An administrator adds a phone, a mailbox or a chat on the Set-up page, or with the node's setting “--webhook”."),
      mutes.length > 0 && t("“starling mutes lift” ends a mute early."),
    ];
    say(this.#said, notes.filter(Boolean).join(" "));
  }
}
