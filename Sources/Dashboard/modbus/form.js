// The form of one Modbus device: its link, its values, and what those read right now.

import { VERBATIM, button, field, input, select } from "../device/editor.js";
import { element, find, say } from "../parts/dom.js";
import { exact, isolated } from "../parts/format.js";
import { quoted, t } from "../words/language.js";
import { probe } from "./requests.js";

const PROBE_MILLISECONDS = 1000;
const FORMATS = ["u16", "i16", "u32", "i32", "f32", "u64", "i64", "f64"];
const ORDERS = ["ABCD", "CDAB", "BADC", "DCBA"];
const ADDRESS_HINT = t("A host such as 192.168.1.20, or a serial line such as /dev/ttyUSB0?baud=9600&parity=N. For a gateway that passes serial frames on, write rtu+tcp://host:502.");
const REGISTER_HINT = t("A register is a manual's 40001, or holding:0 counted from 0, or holding#1 counted from 1. The other tables are input, coil and discrete. Change format and order until the value agrees with the machine's display.");

/**
 * A member of a map as the text of a field.
 * @param {unknown} member
 * @returns {string}
 */
function textOf(member) {
  if (Array.isArray(member)) return member.join("; ");
  return typeof member === "object" && member ? textOf(Object.entries(member).map((pair) => pair.join("="))) : String(member ?? "");
}

/** The fields of one object of a map. */
class Members {
  /** @type {(HTMLInputElement | HTMLSelectElement)[]} */
  #controls = [];
  #known;

  /** @param {Record<string, unknown>} known */
  constructor(known) {
    this.#known = known;
  }

  /** @param {string} name @param {string} label @param {Record<string, string>} more */
  text(name, label, more = {}) {
    return this.#field(label, input(name, textOf(this.#known[name]), { size: "8", ...VERBATIM, ...more }));
  }

  /** @param {string} name @param {string} label @param {string[]} usual */
  choice(name, label, usual) {
    const chosen = textOf(this.#known[name]) || usual[0];
    return this.#field(label, select(name, chosen, [...new Set([...usual, chosen])].map((one) => [one, one])));
  }

  /** @param {string} label @param {HTMLInputElement | HTMLSelectElement} control */
  #field(label, control) {
    this.#controls.push(control);
    return field(label, control);
  }

  /** The fields that are filled in. */
  get object() {
    return Object.fromEntries(this.#controls.map(({ name, value }) => [name, value.trim()]).filter(([, text]) => text));
  }
}

/** @param {string} title @param {HTMLElement[]} fields */
const folded = (title, ...fields) => element("details.modbus-more", {}, element("summary", { text: title }), element("div", {}, ...fields));

/**
 * People leave out the scheme.
 * @param {string} text
 */
const addressOf = (text) => (text.includes("://") ? text : `${text.startsWith("/") ? "rtu" : "tcp"}://${text}`);

export class DeviceForm {
  fields;
  #link;
  #device;
  /** @type {{members: Members, output: HTMLElement}[]} */
  #rows = [];
  #list = element("div.modbus-values");
  #trouble = element("p.editor-hint.editor-held", { role: "status", dir: "auto" });
  #address;
  #dueAt = 0;

  /** @param {Partial<LinkMap>} link @param {Partial<DeviceMap>} device */
  constructor(link, device) {
    const [ofLink, ofDevice] = [new Members(link), new Members(device)];
    this.#link = ofLink;
    this.#device = ofDevice;
    this.#address = ofLink.text("address", t("Address"), { size: "24", required: "" });
    this.fields = [
      this.#address,
      ofDevice.text("unit_id", t("Unit id"), { placeholder: "1", inputmode: "numeric" }),
      ofDevice.text("device_id", t("Device id"), { size: "14", required: "" }),
      ofDevice.text("every", t("Read every"), { placeholder: "10s" }),
      folded(
        t("More about the link and the device"),
        ofLink.text("timeout", t("Timeout"), { placeholder: "1s" }),
        ofLink.text("pause", t("Pause between requests"), { placeholder: "0ms" }),
        ofLink.text("connect_pause", t("Pause after connecting"), { placeholder: "0ms" }),
        ofLink.text("node", t("Only this node reads")),
        ofDevice.text("registers_max", t("Registers in a request"), { placeholder: "125" }),
        ofDevice.text("gap_max", t("Unused registers between"), { placeholder: "0" }),
        ofDevice.text("name", t("Name")),
        ofDevice.text("place", t("Place")),
      ),
      this.#trouble,
      this.#list,
      button("more", t("Add a value"), () => find(this.#addRow({}), "input").focus()),
      ...[ADDRESS_HINT, REGISTER_HINT].map((text) => element("p.editor-hint", { text })),
    ];
    for (const metric of device.metrics ?? [{}]) this.#addRow(metric);
  }

  /** @param {Record<string, unknown>} metric */
  #addRow(metric) {
    const row = { members: new Members(metric), output: element("output", { dir: "auto", "aria-live": "off" }) };
    const { members } = row;
    const remove = () => {
      this.#rows = this.#rows.filter((other) => other !== row);
      shown.remove();
      find(/** @type {HTMLElement} */ (this.#list.parentElement), "[data-act=more]").focus();
    };
    const shown = element(
      "div.modbus-value",
      { role: "group", "aria-label": t("Value") },
      members.text("type", t("Metric"), { size: "12", required: "" }),
      members.text("register", t("Register"), { size: "10", required: "" }),
      members.choice("format", t("Format"), FORMATS),
      members.choice("order", t("Byte order"), ORDERS),
      members.text("scale", t("Scale"), { size: "5", placeholder: "1" }),
      members.text("unit", t("Unit"), { size: "5" }),
      button("drop", t("Remove"), remove),
      row.output,
      folded(t("More about this value"), members.text("offset", t("Offset"), { placeholder: "0" }), members.text("bit", t("Bit")), members.text("states", t("States"), { size: "20", placeholder: "0=off; 1=on" }), members.text("no_value", t("Code for no value"))),
    );
    this.#rows.push(row);
    this.#list.append(shown);
    return shown;
  }

  /** @returns {LinkMap} The link with this device alone. */
  get map() {
    const link = this.#link.object;
    return { ...link, address: addressOf(link.address ?? ""), devices: [{ ...this.#device.object, metrics: this.#rows.map(({ members }) => members.object) }] };
  }

  /** Reads the values whose register is filled in. An address that is still being typed may be another machine's. */
  async tick() {
    const rows = this.#rows.filter(({ members }) => members.object.register);
    if (performance.now() < this.#dueAt || rows.length === 0 || !this.#link.object.address || this.#address.matches(":focus-within")) return;
    this.#dueAt = Infinity;
    const metrics = rows.map(({ members }, index) => ({ ...members.object, type: `${index}` }));
    const { trouble, values } = await probe({ ...this.map, devices: [{ ...this.#device.object, device_id: "probe", metrics }] }).catch((error) => ({ trouble: String(error.message), values: [] }));
    this.#dueAt = performance.now() + PROBE_MILLISECONDS;
    say(this.#trouble, quoted(trouble) ?? "");
    for (const row of this.#rows) {
      const { value = null, state = null, words = null, reason = null } = values[rows.indexOf(row)] ?? {};
      const shown = state ?? (value === null ? null : `${exact(value)} ${row.members.object.unit ?? ""}`.trim());
      say(row.output, shown === null ? (quoted(reason) ?? "") : t`Now ${isolated(shown)}, from ${words}`);
    }
  }
}
