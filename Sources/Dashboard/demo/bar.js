// The bar of `starling demo` on the first page. It switches the demo's faults by labels, which the demo reads (DemoRun.swift).

import { button } from "../device/editor.js";
import * as api from "../live/api.js";
import { names } from "../live/names.js";
import { may } from "../live/session.js";
import { renew } from "../parts/arrange.js";
import { element } from "../parts/dom.js";
import { attempt } from "../setup/panel.js";
import { t } from "../words/language.js";

/** @param {string} id @param {boolean} isOn */
function faultButton(id, isOn) {
  const toggle = () => attempt(() => names.setDevice(id, { labels: { demo_on: isOn ? null : "yes" } }));
  const made = button("demo-fault", `${names.device(id)}: ${String(names.labels(id).demo_fault).toLowerCase()}`, toggle);
  made.setAttribute("aria-pressed", String(isOn));
  return made;
}

/** @param {string} path */
const remove = (path) => api.request(`${path}?accept_losses=true`, { method: "DELETE" }).catch((error) => (error.status === 404 ? null : Promise.reject(error)));

export class DemoBar {
  #buttons = element("div.buttons");
  element = element("section.panel.demo-bar", { "aria-label": t("Demo") }, element("p", {}, element("b", { text: t("This is a demo.") }), t(" Its devices are made up, and no receiver hears of them. Switch a fault on or off:")), this.#buttons);

  /** @param {string[]} ids the demo's devices */
  show(ids) {
    const faults = may("operate") ? ids.filter((id) => names.labels(id).demo_fault).map((id) => faultButton(id, Boolean(names.labels(id).demo_on))) : [];
    const leave = async () => {
      // A demo that still runs sends for some more seconds, and then removes the rest itself.
      for (const id of ids) await Promise.all([remove(`/limits/${id}`), remove(`/devices/${id}`)]);
      location.reload();
    };
    renew(this.#buttons, [...faults, ...(may("admin") ? [button("demo-leave", t("Remove the demo"), () => attempt(leave))] : [])]);
  }
}
