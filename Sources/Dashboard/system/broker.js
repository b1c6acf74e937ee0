// The MQTT panel: the connection, what is wrong with it, and the topics that were not understood.

import { BrokerWatch } from "../live/broker.js";
import { may } from "../live/session.js";
import { renew } from "../parts/arrange.js";
import { element } from "../parts/dom.js";
import { count, counted, isolated, moment, when } from "../parts/format.js";
import { quoted, t } from "../words/language.js";
import { Listening } from "./listening.js";

const STATES = { connecting: t("is connecting to"), connected: t("reads from"), paused: t("has paused reading from"), disconnected: t("is not connected to") };

/** @param {BrokerReader} reader @param {string | null} broker */
function readerLines({ node, state, since, protocol, trouble, counts }, broker) {
  const connection = t`Node ${isolated(node)} ${STATES[state] ?? state} ${broker}${protocol ? ` (MQTT ${protocol})` : ""}, since ${when(Date.parse(since))}.`;
  const figures = t`${counted(counts.messages, "message")} gave ${counted(counts.readings, "reading")}; ${count(counts.unmapped + counts.unreadable)} not understood.`;
  return [element("p", { text: `${connection} ${figures}` }), ...trouble.map((text) => element("p.broker-trouble", { text: quoted(text) }))];
}

/** @param {Broker["unmapped"][number]} row */
function topicItem({ topic, sample, reason, messages, last }) {
  return element(
    "li.decision",
    {},
    element("time", { datetime: last, text: moment(Date.parse(last)) }),
    element("b", { dir: "auto", text: topic }),
    element("span.decision-reason", { text: `${counted(messages, "message")}: ${reason}` }),
    element("code", { dir: "auto", text: sample }),
  );
}

export class BrokerPanel {
  #readers = element("div");
  #heading = element("h3", { text: t("Topics that were not understood") });
  #topics = element("ol.audit");
  #listening = new Listening().element;
  element = element("section.panel.wide.broker", { "aria-label": t("MQTT broker"), hidden: true }, element("h2", { text: t("MQTT broker") }), this.#readers, this.#heading, this.#topics, this.#listening);
  #watch = new BrokerWatch(() => this.#show());

  tick() {
    this.#watch.tick();
  }

  #show() {
    const { view } = this.#watch;
    this.element.hidden = !view;
    if (!view) return;
    renew(this.#readers, view.readers.flatMap((reader) => readerLines(reader, view.broker)));
    renew(this.#topics, view.unmapped.map(topicItem));
    this.#heading.hidden = view.unmapped.length === 0;
    this.#listening.hidden = !may("admin");
  }
}
