// Follows the Modbus links, and shows how each device does.

import { renew } from "../parts/arrange.js";
import { element } from "../parts/dom.js";
import { count, counted, isolated, when } from "../parts/format.js";
import { item } from "../setup/panel.js";
import { quoted, t } from "../words/language.js";
import { states } from "./requests.js";

const EVERY_MILLISECONDS = 4000;
/** The System page lists so many devices, those in trouble first. */
const LISTED_MAX = 50;

export class ModbusWatch {
  /** @type {ModbusLink[]} */
  links = [];
  #dueAt = 0;
  #changed;

  /** @param {() => void} changed */
  constructor(changed) {
    this.#changed = changed;
  }

  async tick() {
    if (performance.now() >= this.#dueAt) await this.now();
  }

  async now() {
    this.#dueAt = Infinity;
    // After a failure the former answer stays. The page reports a node that does not answer elsewhere.
    this.links = await states().catch(() => this.links);
    this.#dueAt = performance.now() + EVERY_MILLISECONDS;
    this.#changed();
  }
}

/** @param {ModbusLink} link @param {ModbusDevice} device */
function troubles(link, { trouble, refused, refused_count }) {
  const more = refused_count > refused.length ? t`and ${count(refused_count - refused.length)} more` : null;
  return [quoted(link.trouble ?? trouble), ...refused.map(({ type, register, reason }) => `${isolated(type)}: ${register} ${quoted(reason)}`), more].flatMap((text) => text ?? []);
}

/** @param {ModbusLink} link @param {ModbusDevice} device @param {Child[]} buttons */
export function deviceItem(link, device, buttons) {
  const wrong = troubles(link, device);
  const facts = [
    element("span.quiet", { text: t`unit ${device.unit_id} at ${isolated(link.address)}, ${counted(device.values, "value")}` }),
    element("span", { text: device.last_read ? t`last read ${when(Date.parse(device.last_read))} by ${isolated(link.node ?? "")}` : t("not read") }),
    link.source === "settings" ? element("span.quiet", { text: t("set by the node's settings") }) : null,
    ...wrong.map((text) => element("span.setting-more.setting-state", { dir: "auto", text })),
  ];
  return item(device.device_id, facts, buttons, wrong.length > 0 ? "high" : "none");
}

/** The Modbus panel of the System page. */
export class ModbusPanel {
  #list = element("ul");
  element = element("section.panel.wide.modbus", { "aria-label": "Modbus", hidden: true }, element("h2", { text: "Modbus" }), this.#list);
  #watch = new ModbusWatch(() => this.#show());

  tick() {
    this.#watch.tick();
  }

  #show() {
    const all = this.#watch.links.flatMap((link) => link.devices.map((device) => ({ link, device, rank: troubles(link, device).length > 0 ? 0 : 1 })));
    const listed = all.sort((one, other) => one.rank - other.rank).slice(0, LISTED_MAX);
    const more = all.length > listed.length ? [element("li.quiet", { text: t`and ${count(all.length - listed.length)} more` })] : [];
    this.element.hidden = all.length === 0;
    renew(this.#list, [...listed.map(({ link, device }) => deviceItem(link, device, [])), ...more]);
  }
}
