// The name of the person at this browser. It is optional, and is sent with each action because a shift often shares a key.

import { storage } from "../fleet/history.js";
import { signedInPerson } from "../live/session.js";
import { element } from "../parts/dom.js";
import { t } from "../words/language.js";

/** What a node without keys records if the person gave no name. */
export const NAMELESS = "anybody";
const KEY = "starling.person";
/** The node's limit for a name, in UTF-8. */
const BYTES_MAX = 64;

/** @type {string | null} The name, if the browser refused to store it. */
let unsaved = null;

/** Reads the storage each time, so that a change of shift in one tab applies to all. */
export function person() {
  const name = (unsaved ?? storage()?.getItem(KEY) ?? "").replace(/\p{Cc}/gu, " ").trim();
  return name.slice(0, new TextEncoder().encodeInto(name, new Uint8Array(BYTES_MAX)).read);
}

/** The name to send with an action. The node knows that of a person who has signed in. */
export const author = () => (signedInPerson() ? undefined : person() || undefined);

/** @param {string} name */
function remember(name) {
  unsaved = name;
  try {
    localStorage.setItem(KEY, name);
    unsaved = null;
  } catch {
    // Without storage, the name lasts until the page is closed.
  }
  showEverywhere();
}

function showEverywhere() {
  for (const field of document.querySelectorAll("input")) {
    if (field.matches(".person") && field.value.trim() !== person()) field.value = person();
  }
}

export function personField() {
  return element("input.input.person", {
    type: "text", dir: "auto", value: person(), maxlength: BYTES_MAX, autocomplete: "name", placeholder: t("Your name (optional)"),
    "aria-label": t("Your name, shown with your actions (optional)"), on: { input: (event) => remember(event.currentTarget.value) },
  });
}

addEventListener("storage", (event) => event.key === KEY && showEverywhere());
