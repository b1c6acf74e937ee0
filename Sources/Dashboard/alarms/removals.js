// The silent devices whose removal waits for a decision, and those that a person chose to keep.

import { json, query, request } from "../live/api.js";
import { names } from "../live/names.js";
import { may } from "../live/session.js";
import { deviceAddress } from "../parts/address.js";
import { element, say } from "../parts/dom.js";
import { count, counted, duration, when } from "../parts/format.js";
import { isHeld } from "../parts/hand.js";
import { confirmed, tell } from "../parts/notice.js";
import { t } from "../words/language.js";
import { Fold } from "./fold.js";

/** The node lists no more than this. */
const DEVICES_MAX = 10000;
/** Rows shown at first, and added by each click on "Show more". */
const STEP = 200;
const AGAIN_MILLISECONDS = 10000;
/** In a smaller window, the unfolded list would push the first alarm out of sight. */
const roomy = matchMedia("(min-width: 48rem) and (min-height: 44rem)");

/** @returns {Promise<RemovalPlan>} */
const askPlan = () => json(`/prune${query({ limit: DEVICES_MAX })}`);

/** @param {RemovalPlan | null} plan */
function waitingIn(plan) {
  const kept = new Set(plan?.kept);
  return (plan?.approval?.silent ?? []).filter((device) => !kept.has(device.device_id));
}

export class Removals {
  #waitingList = element("ul.removal-list", { tabindex: "0", "aria-label": t("Devices to remove") });
  #keptList = element("ul.removal-list", { tabindex: "0", "aria-label": t("Kept devices") });
  #consequence = element("p.quiet");
  #approve = element("button.button.small.danger", { type: "button", text: t("Approve removal …"), data: { act: "approve" }, on: { click: () => this.#askAndApprove() } });
  #refuse = element("button.button.small", { type: "button", text: t("Refuse: keep them"), data: { act: "refuse" }, on: { click: () => this.#keep() } });
  #undo = element("button.button.small", { type: "button", text: t("Stop keeping them"), data: { act: "unrefuse" }, on: { click: () => this.#release() } });
  #dueText = element("span");
  #keepDue = element("button.link", { type: "button", data: { act: "keep" }, on: { click: () => this.#keep(this.#dueDevices) } });
  /** @type {string[]} */
  #dueDevices = [];
  /** @type {string[]} The missing devices. If they are few, the pruner removes them without asking. */
  missing = [];
  due = element("p.removal-due", { hidden: true }, this.#dueText, this.#keepDue);
  waiting = new Fold("removals", element("div.removal", {}, this.#waitingList, element("div", {}, this.#consequence, element("div.buttons", {}, this.#refuse, this.#approve))));
  kept = new Fold("kept", element("div.removal", {}, this.#keptList, element("div", {}, this.#undo)));
  /** @type {RemovalPlan | null} */
  #plan = null;
  /** @type {RemovalPlan | null} The plan on screen, which lags while the user aims at it. */
  #shown = null;
  #shownText = "";
  #isStale = false;
  #trouble = "";
  #max = STEP;
  #askedAt = -Infinity;
  #result = "";

  /** @param {string} result the pruner's last result. When it changes, the plan has changed too. */
  tick(result) {
    if (result !== this.#result || performance.now() - this.#askedAt >= AGAIN_MILLISECONDS) this.#ask(false);
    this.#result = result;
    if (this.#isStale) this.show();
  }

  /** @param {boolean} isAsked */
  async #ask(isAsked) {
    const askedAt = (this.#askedAt = performance.now());
    try {
      const plan = await askPlan();
      if (askedAt === this.#askedAt) [this.#plan, this.#trouble] = [plan, ""];
    } catch (error) {
      this.#trouble = t`This may be out of date: ${error.message}.`;
    }
    this.show(isAsked);
  }

  show(isAsked = false) {
    this.#isStale = !isAsked && isHeld(this.waiting.element);
    if (this.#isStale) return;
    this.#shown = this.#plan;
    const waiting = waitingIn(this.#plan);
    const kept = this.#plan?.kept ?? [];
    this.waiting.show(waiting.length > 0 ? t`Remove ${counted(waiting.length, "silent device")}?` : "", this.#trouble || t("Nothing is removed until this is approved."), roomy.matches, true);
    this.kept.show(kept.length > 0 ? t`${counted(kept.length, "silent device is", "silent devices are")} kept` : "", this.#trouble || t("Removal was refused."), false, true);
    const decision = may("admin") ? this.#effect : t("Approving needs a key with the scope admin.");
    say(this.#consequence, t`They fell silent together, so check their network and power first. ${decision}`);
    this.#approve.hidden = !may("admin");
    this.#refuse.hidden = !may("operate");
    this.#undo.hidden = !may("admin");
    this.#showDue(new Set([...kept, ...waiting.map((device) => device.device_id)]));
    const text = JSON.stringify([waiting, kept, names.revision, this.#max, this.#refuse.hidden]);
    if (text === this.#shownText) return;
    this.#shownText = text;
    this.#fill(this.#waitingList, waiting, !this.#refuse.hidden);
    this.#fill(this.#keptList, kept.map((id) => ({ device_id: id })), false);
  }

  /** @param {Set<string>} listed the devices that are kept, or that wait for a decision */
  #showDue(listed) {
    const seconds = this.#plan?.delete_after_seconds ?? 0;
    this.#dueDevices = this.missing.filter((id) => !listed.has(id));
    this.due.hidden = seconds === 0 || this.#dueDevices.length === 0;
    this.#keepDue.hidden = !may("operate");
    say(this.#dueText, t`After ${duration(seconds * 1000)} of silence, a device is deleted with its history.`);
    say(this.#keepDue, t`Keep ${counted(this.#dueDevices.length, "device")}`);
  }

  get #effect() {
    const seconds = this.#shown?.delete_after_seconds;
    if (!seconds) return t("If you approve, they are marked as gone. Their history stays.");
    return t`If you approve, each is deleted with its history after ${duration(seconds * 1000)} of silence, unless it reports again.`;
  }

  /** @param {HTMLElement} list @param {RemovalCandidate[]} devices @param {boolean} canKeep */
  #fill(list, devices, canKeep) {
    const hadFocus = list.contains(document.activeElement);
    const rows = devices.slice(0, this.#max).map(({ device_id: id, last_heard: heard }) =>
      element(
        "li",
        {},
        element("a.where", { href: deviceAddress(id), dir: "auto", text: names.device(id) }),
        element("span.quiet", {}, element("bdi", { text: names.place(id) })),
        heard ? element("time.quiet", { datetime: heard, text: t`last heard ${when(Date.parse(heard))}` }) : null,
        canKeep ? element("button.link", { type: "button", text: t("Keep"), "aria-label": t`Keep ${names.device(id)}`, on: { click: () => this.#keep([id]) } }) : null,
      ),
    );
    const more = element("button.link", { type: "button", text: t`Show more of the ${count(devices.length)}`, on: { click: () => this.#showMore() } });
    list.replaceChildren(...rows, ...(devices.length > rows.length ? [element("li", {}, more)] : []));
    if (hadFocus) list.focus({ preventScroll: true });
  }

  #showMore() {
    this.#max += STEP;
    this.show(true);
  }

  /** @param {string[]} [devices] all that wait, if omitted */
  #keep(devices) {
    return this.#decide(t("Kept, with all history."), () => request("/prune/refuse", { method: "POST", body: { devices } }));
  }

  #release() {
    return this.#decide(t("They are no longer kept."), () => request("/prune/refuse", { method: "DELETE" }));
  }

  async #askAndApprove() {
    const reason = this.#shown?.waits ?? "";
    const seen = new Set(waitingIn(this.#shown).map((device) => device.device_id));
    if (!(await confirmed(t`Remove ${counted(seen.size, "device")}?`, this.#effect, t("Approve removal")))) return;
    await this.#decide(t("The removal is approved."), async () => {
      // An approval covers every device that is silent at that moment.
      if (waitingIn(await askPlan()).some((device) => !seen.has(device.device_id))) throw new Error(t("more devices have fallen silent. Check the list again"));
      const { approved } = await json(`/prune/approve${query({ reason })}`, { method: "POST", body: {} });
      if (!approved) throw new Error(t("no removal is waiting any more"));
    });
  }

  /** @param {string} success @param {() => Promise<unknown>} send */
  async #decide(success, send) {
    try {
      await send();
      tell(success);
    } catch (error) {
      tell(t`Not done: ${error.message}.`, "bad");
    }
    await this.#ask(true);
  }
}
