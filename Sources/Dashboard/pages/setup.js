// The Set-up page, for administrators: receivers, people, and keys for devices.

import { reach } from "../live/reach.js";
import { may } from "../live/session.js";
import { setQuery } from "../parts/address.js";
import { element } from "../parts/dom.js";
import { KeysSetup } from "../setup/keys.js";
import { PeopleSetup } from "../setup/people.js";
import { ReceiversSetup } from "../setup/receivers.js";

export class SetupPage {
  title = "Set-up";
  element = element("div.setup-page", {}, element("header.page-head", {}, element("h1", { text: "Set-up" })));
  #receivers = new ReceiversSetup();
  #people = new PeopleSetup();
  #keys = new KeysSetup();
  #stop = reach.onChange(() => this.#receivers.show());
  /** The form that a link has asked for. */
  #asked;

  /** @param {Site} _site @param {URLSearchParams} query */
  constructor(_site, query) {
    this.#asked = query.get("add");
    setQuery({ add: "" });
    if (may("admin")) this.element.append(this.#receivers.element, this.#people.element, this.#keys.element);
    else this.element.append(element("p.panel", { text: "Only an administrator can set up receivers, people and keys." }));
  }

  show() {
    if (!may("admin")) return;
    this.#receivers.show();
    this.#people.load();
    this.#keys.load();
    if (this.#asked === "receiver") this.#receivers.add();
    if (this.#asked === "person") this.#people.add();
    this.#asked = null;
  }

  changed() {}
  tick() {}
  dispose() {
    this.#stop();
  }
}
