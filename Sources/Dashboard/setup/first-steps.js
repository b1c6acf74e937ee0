// What an administrator sees on the first page while no device has reported.

import { button } from "../device/editor.js";
import { isOpenNode } from "../live/session.js";
import { element } from "../parts/dom.js";
import { attempt, copyBox, sendingLine } from "./panel.js";
import { makeKey } from "./requests.js";

/** @param {string} title @param {Child[]} content */
const step = (title, ...content) => element("li", {}, element("b", { text: title }), ...content);
/** @param {string} before @param {string} command */
const command = (before, command) => element("p.quiet", {}, `${before} `, element("code", { text: command }));
/** @param {string} href @param {string} text */
const link = (href, text) => element("a.button.small", { href, text });

export function firstSteps() {
  const sending = element("div", { role: "status" });
  const showLine = () =>
    attempt(async () => {
      const key = isOpenNode() ? "" : (await makeKey(`first device ${new Date().toISOString().slice(0, 19).replace("T", " ")}`, "")).key;
      const words = `Run this in a terminal. The device then appears here.${key ? " The key in it is not shown again." : ""}`;
      sending.replaceChildren(copyBox(words, sendingLine(key)));
    });
  sending.append(button("first-line", "Show the command", showLine));
  const steps = [
    step("Send a first reading", sending),
    step("Get alarms on a phone", link("#/setup?add=receiver", "Add a phone")),
    step("Let colleagues in", link("#/setup?add=person", "Invite a person")),
    step("Or, on the node's machine", command("Connect a broker:", "sudo starling setup"), command("Import a file:", "starling import FILE"), command("Look at a demo:", "starling demo")),
  ];
  return element("section.panel.first-steps", { "aria-label": "First steps" }, element("h2", { text: "First steps" }), element("ul", {}, ...steps));
}
