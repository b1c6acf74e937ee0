// The Broker panel of the Set-up page: connects, changes, tests and removes the MQTT broker.

import { VERBATIM, button, checkbox, field, input, mistake } from "../device/editor.js";
import { BrokerWatch } from "../live/broker.js";
import { element, find } from "../parts/dom.js";
import { counted, isolated } from "../parts/format.js";
import { confirmed } from "../parts/notice.js";
import { quoted, t } from "../words/language.js";
import { Panel, attempt, item } from "./panel.js";
import * as requests from "./requests.js";

const ADDRESS_HINT = t("A host, such as 192.168.1.5 or broker:1883, is not encrypted. For TLS, write mqtts://broker:8883.");
const TOPICS_HINT = t("“presets” reads Tasmota, Shelly, Zigbee2MQTT, ESPHome, Home Assistant and LoRaWAN. Add your own topics after a comma: plant/{device}/{type}");
const REBIRTH_HINT = t("A rebirth makes an edge node send all its names and values again, so that Starling catches up after a gap. It is the only command that Starling sends.");
/** The entry among the topics that allows rebirths. It includes the preset `sparkplug`. */
const REBIRTH = "sparkplug-rebirth";
const SHADOWED = t("The node's settings set this broker, so the one that was set up here is not read.");

/**
 * The address as the node takes it. People leave out the scheme, or copy the one of another program.
 * @param {string} text
 * @param {string} user
 * @param {string} password
 */
function addressOf(text, user, password) {
  const [, scheme = "mqtt", rest = ""] = /^(?:(\w+):\/\/)?(.*)$/.exec(text.trim()) ?? [];
  const login = user || password ? `${encodeURIComponent(user)}${password ? `:${encodeURIComponent(password)}` : ""}@` : "";
  return `${{ tcp: "mqtt", ssl: "mqtts", tls: "mqtts" }[scheme.toLowerCase()] ?? scheme.toLowerCase()}://${login}${rest}`;
}

export class BrokerSetup {
  #adder = button("add", t("Connect a broker"), () => this.add());
  #panel = new Panel({ name: "broker", title: t("MQTT broker"), purpose: t("Starling reads what devices publish there."), manual: "send/mqtt.md#on-the-page" }, this.#adder);
  element = this.#panel.element;
  /** @type {BrokerWatch} */
  #watch = new BrokerWatch(() => this.load());

  tick() {
    this.#watch.tick();
  }

  load() {
    return this.#panel.load(async () => {
      const broker = await requests.broker();
      this.#adder.hidden = broker.source !== "none";
      return broker.source === "none" ? [] : [this.#item(broker)];
    });
  }

  /** @param {BrokerSetting} broker */
  #item(broker) {
    const { source, is_stored, address, user, topics, trouble } = broker;
    const shown = address?.split("?")[0];
    const readers = this.#watch.view?.broker === shown ? (this.#watch.view?.readers ?? []) : [];
    const troubles = trouble ? [trouble] : [...new Set(readers.flatMap((reader) => reader.trouble))];
    const readings = readers.reduce((total, { counts }) => total + counts.readings, 0);
    const isConnected = readers.length > 0 && readers.every(({ state }) => state === "connected");
    const state = isConnected ? t`connected, ${counted(readings, "reading")} so far` : troubles.length > 0 ? t("not read") : t("connecting…");
    const facts = [
      element("span.quiet", { text: [user && t`as ${isolated(user)}`, source === "settings" && t("set by the node's settings")].filter(Boolean).join(", ") }),
      element("a", { href: "#/cluster", title: t("Details and other topics are on the System page"), text: state }),
      ...troubles.map((text) => element("span.setting-more.setting-state", { dir: "auto", text: quoted(text) })),
      element("span.setting-more.quiet", { text: t`Topics: ${topics.map(isolated).join(", ")}` }),
      source === "settings" && is_stored ? element("span.setting-more.setting-doubt", { text: SHADOWED }) : null,
    ];
    const change = source === "store" ? button("change", t("Change"), () => this.#edit(broker)) : is_stored ? button("forget", t("Remove the other"), () => attempt(() => this.#remove(false))) : null;
    return item(shown ?? t("The stored broker"), facts, [button("test", t("Test"), () => this.#test()), change], troubles.length > 0 ? "high" : "none");
  }

  add() {
    this.#edit(null);
  }

  /** @param {BrokerSetting | null} known */
  #edit(known) {
    const address = input("address", known?.address ?? "", { size: "24", required: "", ...VERBATIM });
    const user = input("user", known?.user ?? "", { size: "12", ...VERBATIM });
    const password = input("password", "", { type: "password", size: "12", autocomplete: "new-password", placeholder: known?.user ? t("as it is") : "" });
    const topics = input("topics", known ? known.topics.filter((topic) => topic !== REBIRTH).join(", ") || "sparkplug" : "presets", { size: "30", ...VERBATIM });
    const rebirth = checkbox("rebirth", t("Let Starling ask Sparkplug edge nodes for a rebirth"), known?.topics.includes(REBIRTH));
    const save = async () => {
      const isSame = Boolean(known?.address) && [address, user, password].every(({ value, defaultValue }) => value === defaultValue);
      // The stored password goes to no other host, and the page does not know it.
      if (!isSame && known?.user && user.value.trim() && !password.value && !(await confirmed(t("Log in without a password?"), t("A new address or user needs the password again."), t("Without one")))) return false;
      if (address.value.split("?")[0].includes("@") && (user.value || password.value)) throw mistake(address, t("the address has a user already: take it out, or empty the other fields"));
      const entries = topics.value.split(",").map((topic) => topic.trim()).filter(Boolean);
      const all = find(rebirth, "input").checked ? [...new Set([...(entries.length > 0 ? entries : ["presets"]), REBIRTH])] : entries;
      await requests.putBroker({ address: isSame ? undefined : addressOf(address.value, user.value.trim(), password.value), topics: all.join(",") });
      await this.load();
      this.#test();
    };
    const hints = [ADDRESS_HINT, TOPICS_HINT, REBIRTH_HINT].map((text) => element("p.editor-hint", { text }));
    const fields = [field(t("Address"), address), field(t("User (optional)"), user), field(t("Password"), password), field(t("Topics"), topics), rebirth, ...hints];
    this.#panel.editor.open({ title: t("MQTT broker"), word: known ? t("Save") : t("Connect"), save, remove: known ? () => this.#remove(true) : undefined, fields });
  }

  /** @param {boolean} isRead */
  async #remove(isRead) {
    if (!(await confirmed(t("Remove the broker?"), t`${isRead ? t("Its devices are no longer heard, and fall silent. ") : ""}Its password is forgotten.`, t("Remove")))) return false;
    await requests.removeBroker();
    this.#panel.showOnce();
    await this.load();
  }

  #test() {
    return attempt(async () => {
      this.#panel.showOnce(element("p.quiet", { text: t("Testing…") }));
      const { ok, error } = await requests.testBroker().finally(() => this.#panel.showOnce());
      this.#panel.showOnce(element(ok ? "p" : "p.setting-doubt", { dir: "auto", text: ok ? t("The broker accepted the login.") : t`The test failed: ${quoted(error)}.` }));
      this.#watch.now();
    });
  }
}
