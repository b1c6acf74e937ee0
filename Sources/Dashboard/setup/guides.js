// The first page's guidance: the first steps on an empty node, and the bar of a demo. Most plants load neither.

import { names } from "../live/names.js";
import { may } from "../live/session.js";
import { element } from "../parts/dom.js";

/** `DeviceID.demoPrefix`. */
const DEMO_PREFIX = "starling-demo-";

export class Guides {
  demo = element("div");
  steps = element("div");
  #site;
  /** What is shown, to skip the work while it stays the same. */
  #shown = "";
  /** @type {import("../demo/bar.js").DemoBar | undefined} */
  #bar;

  /** @param {Site} site */
  constructor(site) {
    this.#site = site;
  }

  async show() {
    const { fleet, isKnown } = this.#site;
    const state = `${isKnown} ${fleet.size} ${names.revision}`;
    if (state === this.#shown) return;
    this.#shown = state;
    const isEmpty = isKnown && fleet.size === 0 && may("admin");
    const ids = [...fleet.devices].map(({ id }) => id).filter((id) => id.startsWith(DEMO_PREFIX)).sort();
    // The guidance is not worth an error if the node has gone meanwhile.
    const [steps, bar] = await Promise.all([isEmpty ? import("./first-steps.js") : null, ids.length > 0 ? import("../demo/bar.js") : null]).catch(() => [null, null]);
    if (state !== this.#shown) return;
    if (!steps) this.steps.replaceChildren();
    else if (!this.steps.hasChildNodes()) this.steps.append(steps.firstSteps());
    if (!bar) return this.demo.replaceChildren();
    this.#bar ??= new bar.DemoBar();
    this.#bar.show(ids);
    if (!this.demo.hasChildNodes()) this.demo.append(this.#bar.element);
  }
}
