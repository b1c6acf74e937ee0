// The top of the device's page: name, state, place and labels, with the forms that change them.

import { names } from "../live/names.js";
import { may } from "../live/session.js";
import { element, mark, say } from "../parts/dom.js";
import { duration, when } from "../parts/format.js";
import { Editor, button } from "./editor.js";
import { deleteForm, deviceForm, relearnForm, retire } from "./forms.js";

export class DeviceHead {
  element;
  #context;
  #editor = new Editor();
  #name = element("h1.device-name", { dir: "auto" });
  #state = element("span.state");
  #about = element("p.about");
  #heard = element("span");
  #retire = button("retire", "Retire", async () => this.#retire.toggleAttribute("disabled", await retire(this.#context.id)));
  #acts;

  /** @param {DeviceContext} context @param {Set<string>} types */
  constructor(context, types) {
    this.#context = context;
    const rename = button("name-device", "Name, place", () => this.#editor.open(deviceForm(context.id)));
    const relearn = button("relearn", "Relearn", () => this.#editor.open(relearnForm(context.id, [...types].sort())));
    const remove = may("admin") ? button("delete-device", "Delete", () => this.#editor.open(deleteForm(context.id))) : null;
    this.#retire.hidden = true;
    this.#acts = element("div.device-acts", {}, rename, relearn, this.#retire, remove);
    this.element = element("header.device-head", {}, this.#name, this.#state, this.#acts, this.#about, this.#editor.element);
  }

  showNames() {
    const { id } = this.#context;
    const place = names.place(id);
    say(this.#name, names.device(id));
    this.#acts.hidden = !may("operate");
    this.#about.replaceChildren(
      ...(place ? [element("a", { href: `#/?${new URLSearchParams({ place })}`, dir: "auto", text: place })] : []),
      ...(names.device(id) === id ? [] : [element("bdi", { text: id })]),
      ...Object.entries(names.labels(id)).map(([key, value]) => element("span.device-label", {}, element("bdi", { text: key }), ": ", element("bdi", { text: value }))),
      this.#heard,
    );
  }

  /** @param {StoredDevice | null} stored */
  showState(stored) {
    const { site, id } = this.#context;
    const device = site.fleet.get(id);
    const absent = stored?.state === "hidden" || stored?.state === "retired" ? stored.state : site.isKnown ? "not active" : "…";
    const state = device ? (device.isSilent ? "silent" : "online") : absent;
    this.#retire.hidden = !may("admin") || stored?.state === "retired" || !["silent", "hidden"].includes(state);
    say(this.#state, state);
    mark(this.#state, "state", state);
    say(this.#heard, device ? `measured ${duration(site.feed.now - device.time)} ago` : stored ? `last heard ${when(Date.parse(stored.last_heard))}` : "");
  }
}
