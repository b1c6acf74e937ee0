// The sign-out button. It appears after a sign-in with a key and ends the session in all tabs of this browser.

import { signOut } from "../live/api.js";
import { tellOtherTabs } from "../live/news.js";
import { isSignedIn, onSessionChange } from "../live/session.js";

/** @param {HTMLButtonElement} button */
export function offerSignOut(button) {
  button.addEventListener("click", async () => {
    button.disabled = true;
    try {
      await signOut();
      tellOtherTabs("session");
    } finally {
      // After the reload the node serves its sign-in page, or this page again if the sign-out failed.
      location.reload();
    }
  });
  const show = () => (button.hidden = !isSignedIn());
  onSessionChange(show);
  show();
}
