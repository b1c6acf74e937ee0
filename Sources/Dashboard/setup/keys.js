// The Keys panel of the Set-up page: makes and revokes the keys with which devices send.

import { button, field, input } from "../device/editor.js";
import { element } from "../parts/dom.js";
import { isolated, when } from "../parts/format.js";
import { confirmed } from "../parts/notice.js";
import { t } from "../words/language.js";
import { Panel, attempt, copyBox, item, sendingLine } from "./panel.js";
import * as requests from "./requests.js";

export class KeysSetup {
  #panel = new Panel({ name: "keys", title: t("Keys for devices"), purpose: t("A key may send readings, and nothing else. Keys in the node's settings are not listed."), manual: "use/people.md#keys-for-devices" }, button("add", t("Make a key"), () => this.add()));
  element = this.#panel.element;

  load() {
    return this.#panel.load(async () => (await requests.keys()).map((one) => this.#item(one)));
  }

  /** @param {DeviceKey} key */
  #item({ name, devices, created }) {
    const facts = [element("span", { text: devices.map(isolated).join(", ") || t("any device") }), element("span.quiet", { text: t`made ${when(Date.parse(created))}` })];
    return item(name, facts, [button("revoke", t("Revoke"), () => this.#revoke(name))]);
  }

  add() {
    const [name, devices] = [input("name", "", { size: "18", required: "" }), input("devices", "", { size: "22", autocapitalize: "off", placeholder: "tank-*, freezer" })];
    const save = async () => {
      const { key } = await requests.makeKey(name.value, devices.value);
      const device = devices.value.split(",")[0].trim().replace(/[*?]/g, "1") || undefined;
      this.#panel.showOnce(copyBox(t("This is the key. It is not shown again."), key), copyBox(t("This command sends a reading with it."), sendingLine(key, device)));
      await this.load();
    };
    this.#panel.editor.open({ title: t("New key"), word: t("Make"), save, fields: [field(t("Name"), name), field(t("Only for these devices (optional)"), devices)] });
  }

  /** @param {string} name */
  #revoke(name) {
    return attempt(async () => {
      if (!(await confirmed(t`Revoke the key ${isolated(name)}?`, t("The readings of devices that use it are refused from now on."), t("Revoke")))) return;
      await requests.revokeKey(name);
      await this.load();
    });
  }
}
