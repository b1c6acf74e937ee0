// Notifications about the result of a user's action, and confirmation dialogs.

import { t } from "../words/language.js";
import { byId, element, firstChild } from "./dom.js";

const SHOWN_MILLISECONDS = 8000;

/** @param {string} text */
export function tell(text, kind = "good") {
  const box = byId("notices");
  const note = element("p.note", { text, data: { kind } });
  box.append(note);
  while (box.children.length > 4) firstChild(box).remove();
  setTimeout(() => note.remove(), SHOWN_MILLISECONDS);
}

/**
 * @param {string} question
 * @param {string} detail
 * @param {string} word
 * @returns {Promise<boolean>} whether it was confirmed
 */
export async function confirmed(question, detail, word) {
  // The focus starts on Cancel, so that an Enter key that is held or bounces confirms nothing.
  const cancel = element("button.button", { value: "no", text: t("Cancel"), autofocus: true });
  const buttons = element("div.buttons", {}, cancel, element("button.button.primary", { value: "yes", text: word }));
  const form = element("form", { method: "dialog" }, element("h2", { id: "ask-title", text: question }), element("p", { text: detail }), buttons);
  return (await answerOf(element("dialog.ask", { "aria-labelledby": "ask-title" }, form))) === "yes";
}

/**
 * Shows a modal dialog. Leaving the page that it belongs to, as with Back, cancels it.
 * @param {HTMLDialogElement} dialog
 * @returns {Promise<string>} its return value
 */
export async function answerOf(dialog) {
  const cancel = () => dialog.close();
  addEventListener("hashchange", cancel);
  document.body.append(dialog);
  dialog.showModal();
  await new Promise((resolve) => dialog.addEventListener("close", resolve));
  removeEventListener("hashchange", cancel);
  dialog.remove();
  return dialog.returnValue;
}
