// The status line in the header, which shows whether the data is current.

import { t } from "../words/language.js";
import { find, say } from "./dom.js";
import { span } from "./format.js";

/** Maximum age of live data. It exceeds the heartbeat interval of an idle stream. */
const QUIET_MILLISECONDS = 20000;
/** Maximum age while requests for the cluster's state also fail. */
const DEAF_MILLISECONDS = 4000;
/** Maximum age without a stream: the polling interval plus the duration of a request. */
const POLLED_MILLISECONDS = 12000;

export class Freshness {
  #line;
  #text;
  #feed;
  #watch;
  /** @type {number | null} */
  #lostAt = null;
  #announce;

  /**
   * @param {HTMLElement} line
   * @param {Feed} feed
   * @param {ClusterWatch} watch
   * @param {(text: string) => void} announce reports a change to screen readers
   */
  constructor(line, feed, watch, announce) {
    this.#announce = announce;
    this.#line = line;
    this.#text = find(line, ".freshness-text");
    this.#feed = feed;
    this.#watch = watch;
  }

  show() {
    const { state, text } = this.#now(Date.now());
    const before = this.#line.dataset.state;
    if (before !== state) {
      this.#line.dataset.state = state;
      if (state === "stale") this.#announce(t("The node does not answer: the data is getting old."));
      else if (before === "stale" && state !== "waiting") this.#announce(t("The data is live again."));
    }
    say(this.#text, text);
  }

  /** @param {number} now */
  #now(now) {
    const { heardAt, isStreaming, failures, missing, isBehind } = this.#feed;
    if (heardAt === null) {
      return failures > 0 ? { state: "stale", text: t("the node does not answer, trying again") } : { state: "waiting", text: t("asking the node…") };
    }
    const age = now - heardAt;
    if (isBehind && failures + this.#watch.failures === 0) return { state: "waiting", text: t`data is ${span(age)} old: updating…` };
    // A tab that is still joining the shared stream has lost nothing.
    if (isStreaming || failures === 0) this.#lostAt = null;
    else this.#lostAt ??= now;
    const isLost = this.#lostAt !== null && (heardAt <= this.#lostAt || age > POLLED_MILLISECONDS);
    const isDeaf = this.#watch.failures > 0 && age > DEAF_MILLISECONDS;
    if (isLost || isDeaf || age > QUIET_MILLISECONDS) return { state: "stale", text: t`data is ${span(age)} old: the node does not answer` };
    if (missing) return { state: "partial", text: t`no answer from ${missing}: some values may be older` };
    return { state: "live", text: isStreaming ? t("live") : t`asked ${span(age)} ago` };
  }
}
