// The People panel of the Set-up page: invites them, and changes or ends what they may do.

import { button, field, input, select } from "../device/editor.js";
import { names } from "../live/names.js";
import { isOpenNode, signedInPerson } from "../live/session.js";
import { element } from "../parts/dom.js";
import { counted, isolated, when } from "../parts/format.js";
import { confirmed, tell } from "../parts/notice.js";
import { t } from "../words/language.js";
import { Panel, attempt, copyBox, item } from "./panel.js";
import { qrCode } from "./qr-code.js";
import * as requests from "./requests.js";

const ROLES = [
  ["viewer", t("Viewer: changes nothing")],
  ["operator", t("Operator: also handles alarms, limits and names")],
  ["administrator", t("Administrator: also this page, and deleting")],
];

/** @param {string[]} places */
const placesInput = (places) => input("places", places.join(", "), { size: "22", placeholder: names.places().slice(0, 2).join(", ") });
const ONLY_HERE = t("This link works only on the node's own machine. For a phone, run “sudo starling setup” and let other machines connect.");
const PLACES = t("Only these places (optional)");

/** @param {Colleague} person */
function stateText({ state, invited_until, sessions }) {
  if (state === "invited") return t`invited, the link works until ${when(Date.parse(invited_until ?? ""))}`;
  if (state === "expired") return t("the link has expired");
  return sessions > 0 ? t`signed in on ${counted(sessions, "browser")}` : t("not signed in");
}

export class PeopleSetup {
  #panel = new Panel({ name: "people", title: t("People"), purpose: t("Each has a name and a password, and their actions carry that name."), manual: "use/people.md" }, button("add", t("Invite a person"), () => this.add()));
  element = this.#panel.element;

  load() {
    const open = isOpenNode() ? t("This node asks nobody to sign in. Run “sudo starling setup” on its machine to change that.") : "";
    return this.#panel.load(async () => (await requests.people()).map((one) => this.#item(one)), open);
  }

  /** @param {Colleague} person */
  #item(person) {
    const { name, role, places, state, sessions } = person;
    const facts = [element("span", { text: places.length > 0 ? t`${t(role)} of ${places.map(isolated).join(", ")}` : t(role) }), element("span.quiet", { text: stateText(person) })];
    return item(name, facts, [
      button("change", t("Change"), () => this.#change(person)),
      button("reset", state === "active" ? t("Reset password") : t("New link"), () => this.#reset(person)),
      sessions > 0 ? button("sign-out", t("Sign out"), () => this.#signOut(name)) : null,
    ]);
  }

  add() {
    const [name, role, places] = [input("name", "", { size: "18", required: "" }), select("role", "operator", ROLES), placesInput([])];
    const save = async () => this.#showLink(name.value.trim(), await requests.invite(name.value, role.value, places.value));
    this.#panel.editor.open({ title: t("Invite a person"), word: t("Invite"), save, fields: [field(t("Name"), name), field(t("Role"), role), field(PLACES, places)] });
  }

  /** @param {string} name @param {Invitation} answer */
  #showLink(name, { invitation, qr_code = [] }) {
    const box = copyBox(t`Send this link to ${isolated(name)}, or let their phone's camera see the code. It works once, within a week, and is not shown again.`, invitation);
    if (qr_code.length > 0) box.append(qrCode(qr_code));
    if (["localhost", "127.0.0.1", "[::1]"].includes(new URL(invitation).hostname)) box.append(element("p.setting-doubt", { text: ONLY_HERE }));
    this.#panel.showOnce(box);
    // After a reset of their own password, the next request would replace this page, and the link with it.
    if (name === signedInPerson()) location.assign(invitation);
    else this.load();
  }

  /** @param {Colleague} person */
  #change({ name, role, places }) {
    const [chosen, own] = [select("role", role, ROLES), placesInput(places)];
    const isOwn = name === signedInPerson();
    const ownLoss = t("That is you. Only another administrator, or “sudo starling setup”, can undo it.");
    const save = async () => {
      if (isOwn && chosen.value !== role && !(await confirmed(t("Give up this page?"), ownLoss, t("Change my role")))) return false;
      await requests.setRights(name, chosen.value, own.value === own.defaultValue ? undefined : own.value);
      if (isOwn) location.reload();
      else await this.load();
    };
    const remove = async () => {
      if (!(await confirmed(t`Remove ${isolated(name)}?`, isOwn ? ownLoss : t("They are signed out everywhere. Their past actions keep their name."), t("Remove")))) return false;
      await requests.removePerson(name);
      await this.load();
    };
    this.#panel.editor.open({ title: name, save, remove, fields: [field(t`Role of ${isolated(name)}`, chosen), field(PLACES, own)] });
  }

  /** @param {Colleague} person */
  #reset({ name, state }) {
    return attempt(async () => {
      if (state === "active" && !(await confirmed(t`Reset the password of ${isolated(name)}?`, t("They are signed out everywhere, and choose a new one by a link."), t("Reset")))) return;
      this.#showLink(name, await requests.resetPassword(name));
    });
  }

  /** @param {string} name */
  #signOut(name) {
    return attempt(async () => {
      await requests.endSessions(name);
      tell(t`${isolated(name)} is signed out everywhere.`);
      await this.load();
    });
  }
}
