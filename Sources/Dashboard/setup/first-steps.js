// What an administrator sees on the first page while no device has reported.

import { button } from "../device/editor.js";
import { isOpenNode } from "../live/session.js";
import { element } from "../parts/dom.js";
import { manualLink } from "../parts/manual.js";
import { t } from "../words/language.js";
import { attempt, copyBox, sendingLine } from "./panel.js";
import { makeKey } from "./requests.js";

/** @param {string} title @param {Child[]} content */
const step = (title, ...content) => element("li", {}, element("b", { text: title }), ...content);
/** @param {string} href @param {string} text */
const link = (href, text) => element("a.button.small", { href, text });

export function firstSteps() {
  const sending = element("div", { role: "status" });
  const showLine = () =>
    attempt(async () => {
      const key = isOpenNode() ? "" : (await makeKey(`first device ${new Date().toISOString().slice(0, 19).replace("T", " ")}`, "")).key;
      const words = t`Run this in a terminal. The device then appears here.${key ? t(" The key in it is not shown again.") : ""}`;
      sending.replaceChildren(copyBox(words, sendingLine(key)));
    });
  sending.append(button("first-line", t("Show the command"), showLine));
  const steps = [
    step(t("Send a first reading"), sending),
    step(t("Read devices that send by MQTT"), link("#/setup?add=broker", t("Connect a broker"))),
    step(t("Bring past readings"), link("#/setup?add=file", t("Import a file"))),
    step(t("Get alarms on a phone"), link("#/setup?add=receiver", t("Add a phone"))),
    step(t("Let colleagues in"), link("#/setup?add=person", t("Invite a person"))),
  ];
  const more = element("p.quiet", {}, manualLink("getting-started.md", t("Getting started")), t(" walks through these steps. To look around first, run "), element("code", { text: "starling demo" }), t(" on the node's machine."));
  return element("section.panel.first-steps", { "aria-label": t("First steps") }, element("h2", { text: t("First steps") }), element("ul", {}, ...steps), more);
}
