// "Listen for a minute": the topics on the broker that nothing reads, and the patterns that would.

import { listenToBroker } from "../live/api.js";
import { element } from "../parts/dom.js";
import { counted } from "../parts/format.js";
import { quoted, t } from "../words/language.js";

/** @param {TopicSurvey["proposals"][number]} proposal */
function proposalItem({ pattern, topics, topic, sample }) {
  return element(
    "li.decision",
    {},
    element("b", { dir: "auto", text: pattern ?? t("No pattern can read these") }),
    element("span.decision-reason", { text: t`${counted(topics, "topic")}, such as` }),
    element("code", { dir: "auto", text: `${topic} ${sample}` }),
  );
}

/** @param {TopicSurvey} survey */
function summary({ messages, trouble, proposals }) {
  const heard = t`Heard ${counted(messages, "message")}.`;
  const advice = proposals.length > 0 ? t(" To read these topics, add their pattern to the broker's topics on the Set-up page, or to --mqtt-topics, after “presets”.") : "";
  if (trouble) return t`${heard} The list is incomplete, because ${quoted(trouble)}.${advice}`;
  return heard + (advice || (messages > 0 ? t(" Starling knows all their topics.") : ""));
}

export class Listening {
  #button = element("button.button.small", { type: "button", text: t("Listen for a minute"), data: { act: "listen" }, on: { click: () => this.#listen() } });
  #status = element("p", { role: "status", text: t("Finds the topics on the broker that Starling does not read.") });
  #proposals = element("ol.audit");
  element = element("div", {}, element("h3", { text: t("Other topics") }), this.#status, element("div.buttons", {}, this.#button), this.#proposals);

  async #listen() {
    this.#button.toggleAttribute("disabled", true);
    this.#status.textContent = t("Listening for a minute. Make your devices send now.");
    this.#proposals.replaceChildren();
    try {
      const survey = await listenToBroker();
      this.#status.textContent = summary(survey);
      this.#proposals.replaceChildren(...survey.proposals.map(proposalItem));
    } catch (error) {
      this.#status.textContent = t`Could not listen: ${error.message}.`;
    }
    this.#button.toggleAttribute("disabled", false);
  }
}
