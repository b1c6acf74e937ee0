// Says which node is in trouble, whether readings were lost and whether alarms get out. It claims only what it can prove.

import { count, counted, isolated, when } from "../parts/format.js";
import { language, quoted, t } from "../words/language.js";

const NAMED_MAX = 4;

/** @param {string[]} nodes @param {string} singular @param {string} plural */
function clause(nodes, singular, plural) {
  if (nodes.length === 0) return "";
  const named = nodes.slice(0, NAMED_MAX).map(isolated);
  const last = nodes.length > NAMED_MAX ? t`${count(nodes.length - NAMED_MAX)} more` : named.pop();
  return nodes.length === 1 ? t`node ${last} ${singular}` : t`nodes ${named.join(", ")} and ${last} ${plural}`;
}

/**
 * @param {{view: ClusterView | null, ledger: Ledger | null, failures: number}} watch
 * @param {number} now
 * @param {ReachTrouble} reach
 * @returns {SystemHealth}
 */
export function healthOf({ view, ledger, failures }, now, reach = { text: "", isFailing: false }) {
  if (failures > 0) {
    const advice = [t("Check this computer's network, or open the page of another node. The figures below are from the last answer.")];
    return { level: "bad", sentence: t`${view ? t`Node ${isolated(view.node)}` : t("The node")} does not answer this page, so it is not known whether anything was lost.`, advice };
  }
  if (!view) return { level: "well", sentence: t("Asking the node…"), advice: [] };
  const here = view.members.filter((member) => member.status !== "left");
  const dead = here.filter((member) => member.status === "dead");
  const quiet = here.filter(({ name, status }) => status === "suspect" || (status === "alive" && view.partial.includes(name)));
  const isStoreAway = view.store?.reachable === false;
  const storeAdvice = view.store?.trouble?.map(quoted) ?? [];
  const troubles = [
    clause(dead.map(({ name }) => name), t`has been down since ${dead.length === 1 ? when(Date.parse(dead[0].since), now) : ""}`, t("are down")),
    clause(quiet.map(({ name }) => name), t("does not answer"), t("do not answer")),
    isStoreAway ? t("the database takes no readings") : storeAdvice.length > 0 ? t("the database needs attention") : "",
  ].filter(Boolean);
  const nodes = troubles.join(t(", and ")) || (here.length === 1 ? t("the node is running") : t`all ${count(here.length)} nodes are running`);
  const readings = ledger ? fate(ledger, Math.max(dead.length + quiet.length, view.partial.length), isStoreAway) : t("it is not known whether anything was lost");
  const isBad = dead.length > 0 || isStoreAway || Boolean(ledger?.damaged || ledger?.lost) || reach.isFailing;
  return {
    level: isBad ? "bad" : troubles.length > 0 || ledger?.orphaned || reach.text ? "warn" : "well",
    sentence: `${nodes[0].toUpperCase()}${nodes.slice(1)}; ${readings}. ${reach.text}`.trim(),
    advice: [...adviceOn(ledger, dead.length > 0, isStoreAway), ...storeAdvice],
  };
}

/**
 * Puts the nodes' own troubles first, because the page must not look well beside them.
 * @param {SystemHealth} health
 * @param {SystemTrouble[]} troubles
 * @returns {SystemHealth}
 */
export function withTroubles(health, troubles) {
  if (troubles.length === 0) return health;
  const level = health.level === "bad" || troubles.some(({ priority }) => priority === "high") ? "bad" : "warn";
  const parts = [...new Set(troubles.map(({ what }) => t(what)))].join(", ");
  return { level, sentence: t`Starling needs attention: ${parts}. ${health.sentence}`, advice: [...troubles.map(({ text, translations }) => `${isolated(quoted(translations?.[language]) ?? text)}.`), ...health.advice] };
}

/**
 * An absent node's count dates from its last write to the store, so it is a lower bound, even when it is 0.
 * @param {Ledger} ledger
 * @param {number} absent the number of nodes that cannot be asked
 * @param {boolean} isStoreAway
 */
function fate({ damaged = 0, lost: allLost = 0, rolled_back = 0, orphaned, pending, discarded }, absent, isStoreAway) {
  // A log counts what the store has rolled back as damaged too.
  const lost = allLost - rolled_back;
  const gone = lost + Math.max(damaged, rolled_back);
  const waiting = [];
  if (orphaned > lost) waiting.push(t`at least ${counted(orphaned - lost, "reading still waits", "readings still wait")} on the disk of a stopped node`);
  else if (absent > 0) waiting.push(absent === 1 ? t("the last readings that node accepted may still wait on its disk") : t("the last readings those nodes accepted may still wait on their disks"));
  if (isStoreAway && pending > 0) waiting.push(t`${counted(pending, "reading waits", "readings wait")} on disk for the database`);
  if (gone > 0) return [t`${counted(gone, "reading was", "readings were")} lost`, ...waiting].join(t(", and "));
  if (waiting.length > 0) return t`no loss is known, but ${waiting.join(t(", and "))}`;
  return discarded > 0 ? t`${counted(discarded, "reading was", "readings were")} discarded, and no other accepted reading was lost` : t("no accepted reading was lost");
}

/** @param {Ledger | null} ledger @param {boolean} hasDead @param {boolean} isStoreAway */
function adviceOn(ledger, hasDead, isStoreAway) {
  const advice = [];
  if (hasDead) advice.push(t("The running nodes have taken over. Devices that send only to a node that is down cannot deliver, and those readings are counted nowhere."));
  if (hasDead || (ledger?.orphaned ?? 0) > (ledger?.lost ?? 0) - (ledger?.rolled_back ?? 0)) advice.push(t("Start each stopped node again with its data folder, or run “starling drain” on that folder. Waiting readings are lost only if the disk is."));
  if (isStoreAway) advice.push(t("Check the database and its disk. Nodes keep accepting readings until their logs are full, and store them when it is back."));
  if (ledger?.damaged) advice.push(t("A node's log was unreadable, or the database went back to an earlier state. The count covers all time; the nodes' log output says when and where."));
  if (ledger?.discarded) advice.push(t("Discarded readings belonged to deleted devices, or the database refused them: see its table “quarantine”."));
  if (ledger?.rejected) advice.push(t`${counted(ledger.rejected, "reading was", "readings were")} refused on arrival. “Refused readings” below lists those of the last day.`);
  return advice;
}
