// Asks until when a device is under repair.

import { element } from "../parts/dom.js";
import { fieldTime, when } from "../parts/format.js";
import { answerOf } from "../parts/notice.js";
import { t } from "../words/language.js";
import { isGroup, subjectOf } from "./facts.js";
import { personField } from "./person.js";

const HOUR = 3600000;
/** The node refuses a longer repair. */
const HOURS_MAX = 7 * 24;
const NOTE_LENGTH_MAX = 250;
/** @type {[number, string][]} */
const LENGTHS = [[1, t("1 hour")], [8, t("8 hours")], [24, t("1 day")], [HOURS_MAX, t("7 days")]];

/**
 * @param {Alarm} alarm
 * @param {number} now by the node's clock, which judges the chosen time
 * @returns {Promise<ActDetails | null>} null if the person cancelled
 */
export async function askRepair(alarm, now) {
  const note = element("input.input.repair-note", { type: "text", dir: "auto", maxlength: NOTE_LENGTH_MAX, placeholder: t("Note (optional)"), "aria-label": t("Note (optional)") });
  const until = element("input.input", { type: "datetime-local", required: true, min: fieldTime(now + 60000), max: fieldTime(now + HOURS_MAX * HOUR), value: fieldTime(now + 8 * HOUR) });
  const dialog = element("dialog.ask.repair", { "aria-labelledby": "ask-title" });
  const lengths = LENGTHS.map(([hours, text], index) =>
    element(
      "button.button",
      { type: "button", value: `${hours}h`, autofocus: index === 0, on: { click: () => dialog.close(`${hours}h`) } },
      element("b", { text }), " ", element("span.quiet", { text: when(now + hours * HOUR) }),
    ),
  );
  dialog.append(
    element(
      "form",
      { method: "dialog" },
      element("h2", { id: "ask-title" }, element("bdi", { text: subjectOf(alarm).device }), t(": under repair until …")),
      element("p", { text: t`Until then, ${isGroup(alarm) ? t("their") : t("its")} alarms send no notifications. What is still wrong afterwards returns to the list.` }),
      element("div.repair-pair", {}, note, personField()),
      element("div.repair-pair", {}, ...lengths),
      element("label.repair-until", {}, t("Or until "), until),
      element(
        "div.buttons",
        {},
        element("button.button", { type: "button", text: t("Cancel"), on: { click: () => dialog.close() } }),
        element("button.button.primary", { value: "until", text: t("Use this time") }),
      ),
    ),
  );
  const choice = await answerOf(dialog);
  const end = choice === "until" ? { until: new Date(until.value).toISOString() } : { for: choice };
  return choice ? { ...end, note: note.value.trim() } : null;
}
