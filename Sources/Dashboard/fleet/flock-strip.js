// The cluster summary on the System page: ingest rate, ledger, members and the pruning leader.

import { Sparkline } from "../charts/sparkline.js";
import { element, lastChild, mark, say } from "../parts/dom.js";
import { count, rate } from "../parts/format.js";
import { t } from "../words/language.js";

const MEMBERS_SHOWN = 12;

export class FlockStrip {
  element;
  #watch;
  #part;
  #line = new Sparkline();
  #stop;
  #names = "";

  /** @param {ClusterWatch} watch */
  constructor(watch) {
    this.#watch = watch;
    this.#part = {
      rate: element("b.fact-value", { text: "–" }),
      stored: element("b.fact-value", { text: "–" }),
      ledger: element("span.fact-more", { text: " " }),
      members: element("span.members"),
      pruner: element("span.fact-more", { text: " " }),
    };
    this.element = element(
      "section.strip",
      { "aria-label": t("The flock") },
      element("div.fact.rate", {}, element("span.fact-name", { text: t("readings a second") }), this.#part.rate, this.#line.element),
      element("div.fact.stored", {}, element("span.fact-name", { text: t("stored") }), this.#part.stored, this.#part.ledger),
      element("div.fact.nodes", {}, element("span.fact-name", { text: t("nodes and their share") }), this.#part.members, this.#part.pruner),
    );
    this.#stop = watch.onChange(() => this.#show());
    this.#show();
  }

  #show() {
    const { view, ledger } = this.#watch;
    if (!view) return;
    say(this.#part.rate, rate(this.#watch.rate));
    this.#line.draw(this.#watch.trail, "none");
    say(this.#part.stored, count(ledger?.stored));
    say(this.#part.ledger, balance(ledger, view.partial));
    mark(this.#part.ledger, "bad", isLossy(ledger));
    this.#showMembers(view.members.filter((member) => member.status !== "left"));
    this.#showPruner(view.pruner ?? {});
  }

  /**
   * A waiting pruner is marked, because an operator may have to approve the run.
   * @param {Pruner} pruner
   */
  #showPruner({ leader, last_result: result }) {
    const waits = Boolean(leader && result?.startsWith("waits: "));
    const work = waits ? t`${leader} waits to prune` : t`pruned by ${leader}`;
    say(this.#part.pruner, leader ? work : t("no node prunes now"));
    this.#part.pruner.title = waits ? (result ?? "") : "";
    mark(this.#part.pruner, "bad", waits);
  }

  /** @param {Member[]} members */
  #showMembers(members) {
    const shown = members.slice(0, MEMBERS_SHOWN);
    const names = JSON.stringify(shown.map((member) => [member.name, member.status]));
    if (names !== this.#names) {
      this.#names = names;
      this.#part.members.replaceChildren(
        ...shown.map((member, index) =>
          element("span.member", { data: { status: member.status }, title: `${member.name}: ${t(member.status)}` }, element("i.member-mark", { data: { series: index % 8 } }), element("span", { text: member.name }), element("b.member-share")),
        ),
      );
      if (members.length > shown.length) this.#part.members.append(element("span.member", { text: t`and ${members.length - shown.length} more` }));
    }
    shown.forEach((member, index) => {
      const isHere = member.status === "alive" || member.status === "suspect";
      say(lastChild(this.#part.members.children[index]), isHere ? `${Math.round(member.ring_share * 100)} %` : t("down"));
    });
  }

  dispose() {
    this.#stop();
  }
}

/** @param {Ledger | null} ledger */
const isLossy = (ledger) => Boolean(ledger && (ledger.damaged > 0 || ledger.orphaned > 0));

/** @param {Ledger | null} ledger @param {string[]} partial */
function balance(ledger, partial) {
  if (!ledger) return " ";
  if (partial?.length) return t`without ${partial.join(", ")}, which did not answer`;
  const parts = [t`of ${count(ledger.accepted)} accepted`];
  if (ledger.pending > 0) parts.push(t`${count(ledger.pending)} on the way`);
  for (const name of /** @type {const} */ (["duplicates", "discarded", "damaged", "orphaned", "rejected"])) {
    if (ledger[name] > 0) parts.push(`${count(ledger[name])} ${t(name)}`);
  }
  return parts.join(", ");
}
