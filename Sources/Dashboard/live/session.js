// Who is signed in at this browser, and what they may do.

import { session } from "./api.js";
import { Listeners } from "./listeners.js";
import { onNews } from "./news.js";
import { Poller } from "./poller.js";

const PACE = { shown: 60000 };

/** @type {Session | null} */
let current = null;
const listeners = new Listeners();
const poller = new Poller(async () => {
  const before = JSON.stringify(current);
  current = await session();
  if (JSON.stringify(current) !== before) listeners.tell();
  return true;
}, PACE);

/**
 * True while the scopes are unknown: a failed request must not take the controls away, and the node checks anyway.
 * @param {"read" | "operate" | "admin"} scope
 */
export const may = (scope) => current?.scopes?.includes(scope) ?? true;
export const hasSomePlaces = () => current?.some_places === true;
/** The digest of the node's self-signed certificate, or "". */
export const certificatePin = () => current?.certificate_pin ?? "";
export const isOpenNode = () => current?.open === true;
/** The name of the person who has signed in with a password, or "". */
export const signedInPerson = () => current?.person ?? "";
export const isSignedIn = () => current?.signed_in === true;
/** @param {() => void} listener */
export const onSessionChange = (listener) => listeners.add(listener);

// After a sign-out in another tab the node answers 401, which brings up the sign-in page.
onNews("session", () => poller.now());

/** Resolves after the first request, even if it failed. */
export const sessionKnown = poller.run();
