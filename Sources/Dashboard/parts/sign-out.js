// Who is signed in, the links to their phone and to what their role needs, and the button that ends the session in all tabs.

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
    const who = byId("who");
    say(find(who, "bdi"), person);
    who.hidden = person === "";
    if (person && may("operate")) who.setAttribute("href", "#/phone");
    else who.removeAttribute("href");
    mark(document.body, "named", person !== "");
    for (const scope of /** @type {const} */ (["operate", "admin"])) {
      for (const link of document.querySelectorAll(`[data-needs=${scope}]`)) link.toggleAttribute("hidden", !may(scope));
    }
    // A person of some places has no System page. The gaps in their protection are the nearest that they may see.
    if (hasSomePlaces()) Object.assign(find(byId("banner"), "a"), { href: "#/limits", title: "" });
  };
  onSessionChange(show);
  show();
}
