// The System page: one sentence on the nodes' health, then the disks, receivers, protection, broker, Modbus, members, ledger, pruner, retired devices, refused readings, audit log and ring.

import { reachTrouble } from "../alarms/banner.js";
import { drawRing } from "../charts/ring-picture.js";
import { FlockStrip } from "../fleet/flock-strip.js";
import * as api from "../live/api.js";
import { reach } from "../live/reach.js";
import { renew } from "../parts/arrange.js";
import { childrenOf, element, find, firstChild, lastChild, mark, say } from "../parts/dom.js";
import { count, counted, moment, smallShare, span } from "../parts/format.js";
import { refusedItem } from "../parts/refused.js";
import { tabLinks } from "../records/tabs.js";
import { auditItem } from "../system/audit.js";
import { ModbusPanel } from "../modbus/states.js";
import { BrokerPanel } from "../system/broker.js";
import { CarePanel } from "../system/care.js";
import { GiveUp } from "../system/give-up.js";
import { healthOf, withTroubles } from "../system/health.js";
import { ProtectionPanel } from "../system/protection.js";
import { ReceiversPanel } from "../system/receivers.js";
import { RetiredPanel } from "../system/retired.js";
import { quoted, t } from "../words/language.js";

const AUDIT_SHOWN = 20;
const REFUSED_SHOWN = 20;
const AGAIN_MILLISECONDS = 10000;
/** @type {[keyof Ledger, string][]} */
const LEDGER = [
  ["accepted", t("confirmed to the sender")],
  ["stored", t("in the database")],
  ["pending", t("on the way there")],
  ["duplicates", t("sent again, stored once")],
  ["discarded", t("of deleted devices, or refused by the database")],
  ["damaged", t("lost")],
  ["orphaned", t("known to wait on a stopped node's disk")],
  ["lost", t("on a disk that is not expected back, or gone when the database went back")],
  ["single_copy", t("confirmed while no other node kept a copy")],
  ["rejected", t("refused, the sender was told")],
];
const STATES = { alive: t("running"), suspect: t("not answering"), dead: t("down"), left: t("shut down") };

export class ClusterPage {
  title = t("System");
  element;
  #site;
  #part;
  #strip;
  #giveUp = new GiveUp();
  #broker = new BrokerPanel();
  #modbus = new ModbusPanel();
  #receivers = new ReceiversPanel();
  #protection = new ProtectionPanel();
  #care = new CarePanel();
  #retired = new RetiredPanel();
  /** @type {{digest: string, owners: number[], members: string[]} | null} */
  #ring = null;
  #isAskingRing = false;
  /** @type {number | null} */
  #chosen = null;
  #askedAt = -Infinity;
  /** The result of the pruner's last run. A new one may change what waits for approval. */
  #result = "";
  #stops;
  #abort = new AbortController();

  /** @param {Site} site */
  constructor(site) {
    this.#site = site;
    this.#strip = new FlockStrip(site.clusterWatch);
    this.#part = {
      health: element("section.panel.health", { "aria-label": t("Health") }, element("p.health-sentence"), element("p.health-advice")),
      ringSaid: element("p.quiet.ring-said"),
      said: element("p.quiet", { text: t("asking…") }),
      canvas: element("canvas.ring", { role: "img", "aria-label": t("The ring") }),
      middle: element("div.ring-middle", { "aria-hidden": "true" }, element("b"), element("span")),
      members: element("tbody"),
      facts: element("dl.facts"),
      details: element("dl.facts"),
      ledger: element("dl.ledger"),
      audit: element("ol.audit"),
      auditSaid: element("p.quiet", { text: t("asking…") }),
      refused: element("ol.audit"),
      refusedSaid: element("p.quiet", { text: t("asking…") }),
    };
    const head = ["node", "state", "share", "devices", "address", "version", "since"].map((text) => element("th", { scope: "col", text: t(text) }));
    this.element = element(
      "div.cluster-page",
      {},
      element("header.page-head", {}, element("h1", { text: t("System") }), tabLinks("cluster"), this.#part.said),
      this.#part.health,
      this.#strip.element,
      element(
        "div.cluster-grid",
        {},
        this.#care.element,
        this.#receivers.element,
        this.#protection.element,
        this.#broker.element,
        this.#modbus.element,
        element("section.panel.wide", { "aria-label": t("Nodes") }, element("h2", { text: t("Nodes") }), element("div.table-area", { tabindex: "0", role: "region", "aria-label": t("Members") }, element("table.members-table", {}, element("thead", {}, element("tr", {}, ...head)), this.#part.members))),
        element("section.panel", { "aria-label": t("Ledger") }, element("h2", { text: t("Where every reading is") }), this.#part.ledger),
        element("section.panel", { "aria-label": t("Pruner and store") }, element("h2", { text: t("Pruner and store") }), this.#part.facts, this.#giveUp.element),
        this.#retired.element,
        element("section.panel.wide", { "aria-label": t("Refused readings") }, element("h2", { text: t("Refused readings") }), this.#part.refused, this.#part.refusedSaid),
        element("section.panel.wide", { "aria-label": t("Decisions") }, element("h2", { text: t("What people and the pruner did") }), this.#part.audit, this.#part.auditSaid),
        element("details.panel.wide.ring-panel", { on: { toggle: () => this.#draw() } }, element("summary", { text: t("Details: how the nodes share the devices") }), this.#part.details, element("div.ring-area", {}, this.#part.canvas, this.#part.middle, this.#part.ringSaid)),
      ),
    );
    this.#stops = [site.clusterWatch, reach].map((source) => source.onChange(() => this.#show()));
    addEventListener("resize", () => this.#draw(), { signal: this.#abort.signal });
  }

  show() {
    this.#broker.tick();
    this.#modbus.tick();
    this.#show();
    this.#askLists();
  }

  #askLists() {
    this.#askedAt = performance.now();
    this.#giveUp.ask();
    this.#protection.ask();
    this.#care.ask().then(() => this.#show());
    this.#retired.ask();
    this.#askAudit();
    this.#askRefused();
  }

  async #askRefused() {
    try {
      const rows = await api.rejected({ limit: REFUSED_SHOWN });
      renew(this.#part.refused, rows.map(refusedItem));
      say(this.#part.refusedSaid, rows.length === 0 ? t("None within the last day.") : "");
    } catch (error) {
      say(this.#part.refusedSaid, t`Not known: ${error.message}.`);
    }
  }

  async #askAudit() {
    try {
      const rows = await api.audit(AUDIT_SHOWN);
      renew(this.#part.audit, rows.map(auditItem));
      say(this.#part.auditSaid, rows.length === 0 ? t("Nothing was hidden, deleted or restored yet.") : "");
    } catch (error) {
      say(this.#part.auditSaid, t`Not known: ${error.message}.`);
    }
  }

  async #askRing() {
    if (this.#isAskingRing) return;
    this.#isAskingRing = true;
    try {
      const { ring } = await api.cluster({ ring: true });
      if (ring && Array.isArray(ring.owners) && Array.isArray(ring.members)) this.#ring = { digest: ring.digest, owners: ring.owners, members: ring.members };
      say(this.#part.ringSaid, this.#ring ? "" : t("This node does not draw its ring."));
    } catch (error) {
      say(this.#part.ringSaid, this.#ring ? "" : t`No picture: ${error.message}.`);
    }
    this.#isAskingRing = false;
    this.#draw();
  }

  #draw() {
    if (!this.#ring) return;
    const { owners, members } = this.#ring;
    // The ring orders its members differently from the table, which determines the colours.
    const order = this.#names;
    const places = members.map((name) => order.indexOf(name));
    drawRing(this.#part.canvas, owners.map((owner) => places[owner]), this.#chosen);
    const chosen = this.#chosen === null ? null : order[this.#chosen];
    const own = chosen === null ? owners.length : owners.filter((owner) => members[owner] === chosen).length;
    say(firstChild(this.#part.middle), count(own));
    say(lastChild(this.#part.middle), chosen === null ? t`slots, ${counted(members.length, "owner")}` : t`slots of ${chosen}`);
    this.#part.canvas.setAttribute("aria-label", t`The ring of ${owners.length} slots: ${members.map((name, index) => t`${name} owns ${owners.filter((owner) => owner === index).length}`).join(", ")}`);
  }

  /** @type {string[]} */
  #names = [];

  #show() {
    const { view, ledger, failures } = this.#site.clusterWatch;
    const { level, sentence, advice } = withTroubles(healthOf({ view, ledger, failures }, this.#site.feed.now, reachTrouble(reach)), this.#care.troubles);
    this.#receivers.show();
    mark(this.#part.health, "level", level);
    say(firstChild(this.#part.health), sentence);
    say(lastChild(this.#part.health), advice.join("\n"));
    if (!view) return say(this.#part.said, "");
    const here = view.members.filter((member) => member.status !== "left");
    this.#names = here.map((member) => member.name);
    say(this.#part.said, t`As ${view.node} sees it${failures > 0 ? t(", a while ago: the node does not answer") : ""}.`);
    this.#showMembers(here.concat(view.members.filter((member) => member.status === "left")));
    if (view.ring?.digest !== this.#ring?.digest) this.#askRing();
    const result = view.pruner?.last_result ?? "";
    if (result !== this.#result) this.#giveUp.ask();
    this.#result = result;
    this.#showFacts(view);
    this.#showLedger(ledger, view.partial);
  }

  /** @param {Member[]} members */
  #showMembers(members) {
    const body = this.#part.members;
    while (body.children.length > members.length) lastChild(body).remove();
    members.forEach((member, index) => {
      const row = childrenOf(body)[index] ?? body.appendChild(this.#memberRow(index));
      const texts = [member.name, STATES[member.status] ?? member.status, smallShare(member.ring_share), count(member.devices), member.http || member.address, member.version, moment(Date.parse(member.since))];
      mark(row, "status", member.status);
      mark(find(row, "i"), "series", index % 8);
      texts.forEach((text, column) => say(column === 0 ? find(row, ".member-name") : row.children[column], text ?? ""));
    });
  }

  /** @param {number} index */
  #memberRow(index) {
    /** @param {number | null} chosen */
    const choose = (chosen) => {
      if (this.#chosen === chosen) return;
      this.#chosen = chosen;
      this.#draw();
    };
    return element(
      "tr",
      { on: { pointerenter: () => choose(index < this.#names.length ? index : null), pointerleave: () => choose(null) } },
      element("th", { scope: "row" }, element("i.member-mark", { "aria-hidden": "true" }), " ", element("span.member-name")),
      element("td.member-state"), element("td.number"), element("td.number"), element("td.address"), element("td"), element("td"),
    );
  }

  /** @param {ClusterView} view */
  #showFacts(view) {
    const { pruner, store, ring } = view;
    const lastRun = Date.parse(pruner?.last_run ?? "");
    replaceFacts(this.#part.facts, [
      [t("leader"), pruner?.leader ?? t("none: there is no lease, or no node holds it yet")],
      [t("last run"), Number.isFinite(lastRun) ? t`${span(this.#site.feed.now - lastRun)} ago` : t("not yet")],
      [t("its result"), pruner?.last_result ?? "–"],
      [t("store"), `${store?.kind ?? "–"}${store?.timescaledb && store.timescaledb !== "none" ? `, TimescaleDB (${store.timescaledb})` : ""}${store?.reachable ? "" : t(" – not reachable")}`],
      ...(store?.trouble ?? []).map((advice) => [t("its trouble"), quoted(advice)]),
    ]);
    replaceFacts(this.#part.details, [
      [t("fencing token"), pruner?.fencing_token === null ? "–" : count(pruner?.fencing_token)],
      [t("ring"), t`${count(ring?.slots)} slots, ${String(ring?.digest ?? "").slice(0, 8)}`],
    ]);
  }

  /** @param {Ledger | null} ledger @param {string[]} partial */
  #showLedger(ledger, partial) {
    if (!ledger) return;
    replaceFacts(
      this.#part.ledger,
      LEDGER.map(([name, meaning]) => [t(name.replace("_", " ")), count(ledger[name] ?? 0), meaning]).concat(partial?.length ? [[t("without"), partial.join(", "), t("did not answer: the sums are too small")]] : []),
    );
  }

  changed() {}

  tick() {
    this.#broker.tick();
    this.#modbus.tick();
    if (performance.now() - this.#askedAt >= AGAIN_MILLISECONDS) this.#askLists();
  }

  redraw() {
    this.#draw();
  }

  dispose() {
    this.#strip.dispose();
    this.#abort.abort();
    for (const stop of this.#stops) stop();
  }
}

/** @param {HTMLElement} list @param {string[][]} facts */
function replaceFacts(list, facts) {
  while (list.children.length > facts.length) lastChild(list).remove();
  facts.forEach(([name, value, meaning], index) => {
    const row = list.children[index] ?? list.appendChild(element("div", {}, element("dt"), element("dd"), meaning === undefined ? null : element("dd.meaning")));
    say(row.children[0], name);
    say(row.children[1], value);
    if (row.children[2]) say(row.children[2], meaning ?? "");
  });
}
