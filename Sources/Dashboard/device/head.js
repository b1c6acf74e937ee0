// The top of the device's page: name, state, place and labels, with the forms that change them.

import { calibrationForm } from "../due/forms.js";
import { names } from "../live/names.js";
import { may } from "../live/session.js";
import { StarterOffers } from "../naming/kinds.js";
import { deviceAddress, placeAddress } from "../parts/address.js";
import { element, mark, say } from "../parts/dom.js";
import { duration, isolated, when } from "../parts/format.js";
import { more } from "../parts/more.js";
import { noteForm, workForm } from "../records/forms.js";
import { t } from "../words/language.js";
import { Editor, button } from "./editor.js";
import { deleteForm, deviceForm, relearnForm, retire } from "./forms.js";
import { formulaForm, replaceForm } from "./sensor-forms.js";

/** A `ContextModel` holds this many metrics. */
const COMPARED_MAX = 48;

export class DeviceHead {
  element;
  #context;
  #editor = new Editor();
  #name = element("h1.device-name", { dir: "auto" });
  #state = element("span.state");
  #about = element("p.about");
  #heard = element("span");
  #retire = button("retire", t("Retire"), async () => this.#retire.toggleAttribute("disabled", await retire(this.#context.id)));
  #sets = element("span");
  #replacement = element("p.notice.replacement", { role: "status", hidden: true });
  #planned = "";
  #types;
  #acts;

  /** @param {DeviceContext} context @param {Set<string>} types @param {() => unknown} askStored */
  constructor(context, types, askStored) {
    this.#context = context;
    const offers = new StarterOffers(context.site, () => context.limits.refresh());
    const gotKind = (/** @type {string} */ kind) => Promise.all([offers.offer([kind]), context.limits.refresh()]);
    const rename = button("name-device", t("Name, place"), () => this.#editor.open(deviceForm(context.id, gotKind)));
    const relearn = button("relearn", t("Relearn"), () => this.#editor.open(relearnForm(context.id, [...types].sort())));
    const remove = may("admin") ? button("delete-device", t("Delete"), () => this.#editor.open(deleteForm(context.id))) : null;
    this.#retire.hidden = true;
    const note = button("note-device", t("Note"), () => this.#editor.open(noteForm({ device_id: context.id })));
    const work = button("work", t("Planned work"), () => this.#editor.open(workForm(context.id, context.site.feed.now)));
    const derive = button("derive", t("Derived metric"), () => this.#editor.open(formulaForm(context)));
    const replace = button("replace", t("Replace"), () => this.#editor.open(replaceForm(context.id, context.site, [...types].sort(), this.#planned, askStored)));
    const calibrate = button("calibration", t("Calibration"), () => this.#editor.open(calibrationForm(context.id)));
    this.#types = types;
    this.#acts = element("div.device-acts", {}, rename, note, this.#retire, ...more("more-device", work, calibrate, replace, relearn, derive, remove));
    this.element = element("header.device-head", {}, this.#name, this.#state, this.#acts, this.#about, this.#replacement, this.#editor.element, offers.element);
  }

  showNames() {
    const { id } = this.#context;
    const place = names.place(id);
    say(this.#name, names.device(id));
    this.#acts.hidden = !may("operate");
    this.#about.replaceChildren(
      ...(place ? [element("a", { href: placeAddress(place), dir: "auto", text: place })] : []),
      ...(names.kind(id) ? [element("bdi.device-label", { text: names.kind(id), title: t("Kind") })] : []),
      ...(names.device(id) === id ? [] : [element("bdi", { text: id })]),
      ...Object.entries(names.labels(id)).map(([key, value]) => element("span.device-label", {}, element("bdi", { text: key }), ": ", element("bdi", { text: value }))),
      ...(names.predecessor(id) ? [element("a", { href: deviceAddress(names.predecessor(id)), text: t`replaces ${isolated(names.predecessor(id))}` })] : []),
      ...(names.heir(id) === id ? [] : [element("a", { href: deviceAddress(names.heir(id)), text: t`replaced by ${isolated(names.heir(id))}` })]),
      this.#heard,
      element("a", { href: `#/changes?${new URLSearchParams({ device: id })}`, text: t("Changes") }),
      this.#sets,
    );
  }

  /** @param {StoredDevice | null} stored @param {boolean} isUnheard whether the node has said that it knows no such device */
  showReplacement(stored, isUnheard) {
    const { id } = this.#context;
    const [plan, old] = [stored?.planned_replacement, names.predecessor(id)];
    const awaited = isUnheard && old ? t`This sensor has not reported yet, so ${isolated(old)} stays watched. If the id is wrong, undo the replacement under “Changes”.` : "";
    const text = plan ? t`${isolated(plan.by)} will replace this sensor from ${when(Date.parse(plan.at))}. You can undo that under “Changes”.` : awaited;
    this.#planned = plan?.by ?? "";
    this.#replacement.hidden = !text;
    say(this.#replacement, text);
  }

  /** @param {StoredDevice | null} stored */
  showState(stored) {
    const { site, id } = this.#context;
    const device = site.fleet.get(id);
    const absent = stored?.state === "hidden" || stored?.state === "retired" ? stored.state : site.isKnown ? "not active" : "…";
    const state = device ? (device.isSilent ? "silent" : "online") : absent;
    this.#retire.hidden = !may("admin") || stored?.state === "retired" || !["silent", "hidden"].includes(state);
    say(this.#sets, this.#types.size > COMPARED_MAX ? t`its metrics are compared in sets of ${COMPARED_MAX}` : "");
    say(this.#state, t(state));
    mark(this.#state, "state", state);
    say(this.#heard, device ? t`measured ${duration(site.feed.now - device.time)} ago` : stored ? t`last heard ${when(Date.parse(stored.last_heard))}` : "");
  }
}
