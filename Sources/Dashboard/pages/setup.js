// The Set-up page, for administrators: receivers, people, keys for devices, the broker, Modbus, imports and settings.

import { reach } from "../live/reach.js";
import { may } from "../live/session.js";
import { ModbusSetup } from "../modbus/setup.js";
import { setQuery } from "../parts/address.js";
import { element } from "../parts/dom.js";
import { BrokerSetup } from "../setup/broker.js";
import { ImportSetup } from "../setup/import.js";
import { KeysSetup } from "../setup/keys.js";
import { PeopleSetup } from "../setup/people.js";
import { ReceiversSetup } from "../setup/receivers.js";
import { SettingsSetup } from "../setup/settings.js";
import { t } from "../words/language.js";

export class SetupPage {
  title = t("Set-up");
  element = element("div.setup-page", {}, element("header.page-head", {}, element("h1", { text: t("Set-up") })));
  /** By the word with which a link asks for a panel's form. */
  #panels;
  #settings = new SettingsSetup();
  #stop;
  #asked;
  #askedSetting;

  /** @param {Site} site @param {URLSearchParams} query */
  constructor(site, query) {
    this.#panels = { receiver: new ReceiversSetup(site), person: new PeopleSetup(), key: new KeysSetup(), broker: new BrokerSetup(), modbus: new ModbusSetup(), file: new ImportSetup() };
    this.#stop = reach.onChange(() => this.#panels.receiver.show());
    this.#asked = query.get("add");
    this.#askedSetting = query.get("setting");
    setQuery({ add: "", setting: "" });
    if (may("admin")) this.element.append(...Object.values(this.#panels).map((panel) => panel.element), this.#settings.element);
    else this.element.append(element("p.panel", { text: t("Only an administrator can set up receivers, people, keys and the broker, and import files.") }));
  }

  async show() {
    if (!may("admin")) return;
    const { receiver, person, key, broker, modbus } = this.#panels;
    receiver.show();
    // The lists push the lower panels down, so a form opens when they are there.
    await Promise.all([person.load(), key.load(), broker.load(), modbus.load()]);
    Object.entries(this.#panels).find(([word]) => word === this.#asked)?.[1].add();
    if (this.#askedSetting) this.#settings.open(this.#askedSetting);
    this.#asked = this.#askedSetting = null;
  }

  changed() {}
  tick() {
    if (!may("admin")) return;
    this.#panels.broker.tick();
    this.#panels.modbus.tick();
  }

  dispose() {
    this.#stop();
  }
}
