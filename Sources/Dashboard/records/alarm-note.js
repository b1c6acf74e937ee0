// The dialog that writes a note on an alarm.

import { subjectOf } from "../alarms/facts.js";
import { Editor } from "../device/editor.js";
import { journal } from "../live/journal.js";
import { element } from "../parts/dom.js";
import { answerOf } from "../parts/notice.js";
import { t } from "../words/language.js";
import { entryItem } from "./entries.js";
import { noteForm } from "./forms.js";

/** @param {Alarm} alarm */
export async function writeNote(alarm) {
  const editor = new Editor();
  const earlier = element("ol.entries", {}, ...journal.ofAlarm(alarm.id).map((note) => entryItem(note, alarm.device_id)));
  const title = element("h2", { id: "ask-title" }, element("bdi", { text: subjectOf(alarm).device }), t(": a note on this alarm"));
  const dialog = element("dialog.ask", { "aria-labelledby": "ask-title" }, title, earlier, editor.element);
  const stop = journal.onChange(() => earlier.replaceChildren(...journal.ofAlarm(alarm.id).map((note) => entryItem(note, alarm.device_id))));
  const closed = answerOf(dialog);
  editor.open({ ...noteForm({ alarm: alarm.id }), closed: () => dialog.close() });
  await closed;
  stop();
}
