// The part of a form that dates its change back.

import { hasSomePlaces } from "../live/session.js";
import { element } from "../parts/dom.js";
import { t } from "../words/language.js";
import { field, input, mistake } from "./editor.js";

/** Returns the folded fields, and a function that reads them as the parameters of an edit. */
export function datingFields() {
  const since = input("since", "", { type: "datetime-local" });
  const reason = input("reason", "", { size: "30" });
  const hint = element("p.editor-hint", { text: t("Without a time, the change holds from now on. With one, it also corrects charts and logs since then, and the logs list it.") });
  const fields = element("div", {}, field(t("Since"), since), field(t("Reason"), reason), hint);
  return {
    element: element("details.editor-more", { hidden: hasSomePlaces() }, element("summary", { text: t("This also holds for earlier readings") }), fields),
    /** @returns {Record<string, string>} */
    read() {
      if (!since.value && reason.value.trim()) throw mistake(since, t("choose the time since which the change holds"));
      if (!since.value) return {};
      if (!reason.value.trim()) throw mistake(reason, t("say why the change is dated back"));
      return { since: new Date(since.value).toISOString(), reason: reason.value.trim() };
    },
  };
}
