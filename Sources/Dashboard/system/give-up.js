// Lets an administrator confirm that stopped nodes will not return. Until then the pruner removes no device.

import { json, query } from "../live/api.js";
import { may } from "../live/session.js";
import { element } from "../parts/dom.js";
import { counted, isolated } from "../parts/format.js";
import { confirmed, tell } from "../parts/notice.js";
import { t } from "../words/language.js";

/** @returns {Promise<NodeApproval>} */
const askPlan = () => json("/prune?limit=1");

export class GiveUp {
  element = element("button.button.small.give-up", { type: "button", text: t("Stop waiting for stopped nodes …"), hidden: true, on: { click: () => this.#approve() } });

  async ask() {
    const plan = may("admin") ? await askPlan().catch(() => null) : null;
    this.element.hidden = !plan?.approval?.members.length;
  }

  async #approve() {
    try {
      const { waits, approval } = await askPlan();
      if (!approval?.members.length) throw new Error(t("the pruner waits for no node any more"));
      // One approval covers nodes and devices, and devices must not be removed unseen.
      if (approval.silent.length > 0) throw new Error(t("silent devices wait for a decision too. Decide on the Plant page first"));
      const detail = t("Silent devices are then deleted again when they are due, even if a stopped node's disk holds newer readings of them. If you have that disk, run “starling drain” first.");
      if (!(await confirmed(t`Give up ${approval.members.map(described).join(", ")}?`, detail, t("Give up")))) return;
      await json(`/prune/approve${query({ reason: waits ?? "" })}`, { method: "POST", body: {} });
      tell(t("The pruner no longer waits for them."));
    } catch (error) {
      tell(t`Not done: ${error.message}.`, "bad");
    }
    await this.ask();
  }
}

/** @param {string} entry a node's name and incarnation, or a count of orphaned readings */
const described = (entry) => (entry.endsWith(" orphaned readings") ? counted(parseInt(entry), "waiting reading") : t`node ${isolated(entry.split(" ")[0])}`);
