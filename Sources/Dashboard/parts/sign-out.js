// Who is signed in, and the button that ends the session in all tabs of this browser.

import { signOut } from "../live/api.js";
import { tellOtherTabs } from "../live/news.js";
import { hasSomePlaces, isSignedIn, may, onSessionChange, signedInPerson } from "../live/session.js";
import { byId, find, mark, say } from "./dom.js";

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
  const show = () => {
    const person = signedInPerson();
    button.hidden = !isSignedIn();
    say(byId("who"), person);
    byId("who").hidden = person === "";
    mark(document.body, "named", person !== "");
    byId("setup-link").hidden = !may("admin");
    for (const page of ["models", "cluster"]) find(document, `a[href="#/${page}"]`).hidden = hasSomePlaces();
  };
  onSessionChange(show);
  show();
}
