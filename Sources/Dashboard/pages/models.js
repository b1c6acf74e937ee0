// The models page: each metric's version, training and alarm rate, with buttons to train, activate and roll back.

import * as api from "../live/api.js";
import { may } from "../live/session.js";
import { setQuery } from "../parts/address.js";
import { element, focusedElement, mark, say } from "../parts/dom.js";
import { count, counted, isolated, smallShare, when } from "../parts/format.js";
import { confirmed, tell } from "../parts/notice.js";
import { hasWords } from "../parts/search.js";
import { tabLinks } from "../records/tabs.js";
import { t } from "../words/language.js";

const AGAIN_MILLISECONDS = 10000;
const ABOUT = t("A model decides which readings of a metric are unusual. Starling trains them by itself. Train one now after the plant has changed: the new version goes into use if it passes a test on stored readings. Roll back if it raises too many alarms.");

export class ModelsPage {
  title = t("Models");
  element;
  /** @type {ModelVersion[] | null} */
  #models = null;
  /** @type {string | null} */
  #opened = null;
  /** @type {ModelVersion[]} */
  #versions = [];
  #askedAt = -Infinity;
  #isAsking = false;
  #isBusy = false;
  #words;
  #shown = "";
  #part;

  /** @param {Site} _site @param {URLSearchParams} query */
  constructor(_site, query) {
    this.#words = query.get("q") ?? "";
    this.#opened = query.get("type");
    this.#part = { said: element("p.quiet", { role: "status", text: t("Loading…") }), list: element("div.model-list") };
    const search = element("input.search", { type: "search", value: this.#words, dir: "auto", placeholder: t("Metric"), "aria-label": t("Search the metrics"), on: { input: (event) => this.#find(event.currentTarget.value) } });
    this.element = element("div.models-page", {}, element("header.page-head", {}, element("h1", { text: t("Models") }), tabLinks("models"), this.#part.said), element("div.tools", {}, search, element("p.quiet.models-about", { text: ABOUT })), this.#part.list);
  }

  /** @param {string} words */
  #find(words) {
    this.#words = words;
    setQuery({ q: words });
    this.#show();
  }

  show() {
    this.#ask();
  }

  async #ask() {
    if (this.#isAsking) return;
    this.#isAsking = true;
    this.#askedAt = performance.now();
    const opened = this.#opened;
    try {
      this.#models = await api.models();
      const versions = opened && this.#models.some((model) => model.type === opened) ? await api.modelVersions(opened) : [];
      // The user may have opened another metric in the meantime.
      if (opened === this.#opened) this.#versions = versions;
      say(this.#part.said, this.#models.length === 0 ? t("No metric has a model yet: the first one is trained from its first readings.") : "");
      mark(this.#part.said, "bad", false);
    } catch (error) {
      say(this.#part.said, `${this.#models ? t("The list may be old") : t("No list")}: ${error.message}.`);
      mark(this.#part.said, "bad", true);
    }
    this.#isAsking = false;
    this.#show();
    if (opened !== this.#opened) this.#ask();
  }

  #show() {
    // Keep the list unchanged while a confirmation dialog is open.
    if (document.querySelector("dialog[open]")) return;
    const shown = JSON.stringify([this.#models, this.#versions, this.#opened, this.#words, may("admin"), new Date().getDate()]);
    if (shown === this.#shown) return;
    this.#shown = shown;
    const types = [...new Set((this.#models ?? []).map((model) => model.type))].filter((type) => hasWords(type, this.#words));
    // Rebuilding the list drops the focus, so it is restored afterwards.
    const { key, of } = focusedElement()?.dataset ?? {};
    this.#part.list.replaceChildren(...types.map((type) => this.#metric(type)));
    if (types.length === 0 && this.#models?.length) this.#part.list.append(element("p.quiet", { text: t("No metric matches.") }));
    const buttons = [...this.#part.list.querySelectorAll("button")].filter((one) => one.dataset.of === of);
    (buttons.find((one) => one.dataset.key === key) ?? buttons.pop())?.focus();
  }

  /** @param {string} type */
  #metric(type) {
    const versions = (this.#models ?? []).filter((model) => model.type === type);
    const active = versions.find((model) => model.active);
    const shadow = versions.find((model) => model.shadow);
    const isOpened = this.#opened === type;
    const earlier = active?.rollback_to ?? null;
    const facts = active ? [t`Trained on ${counted(active.readings, "reading")} (${when(Date.parse(active.trained_at))}).`, tested(active.alarm_rate)] : [];
    if (shadow) facts.push(t`Version ${shadow.version} runs on trial and raises no alarms.`);
    return element(
      "section.model",
      { "aria-label": type, data: { type } },
      element("header.model-head", {}, element("h2", {}, element("bdi", { text: type })), element("span.model-name", { text: active ? t`Version ${active.version} in use` : t("No version in use") })),
      element("p.quiet.model-facts", { text: facts.join(" ") }),
      element(
        "div.buttons",
        {},
        may("admin") && earlier !== null ? this.#button(type, "rollback", t`Roll back to version ${earlier}`, () => this.#rollBack(type)) : null,
        may("admin") ? this.#button(type, "train", t("Train now"), () => this.#train(type)) : null,
        this.#button(type, "versions", isOpened ? t("Hide versions") : t("Versions"), () => this.#open(type), { "aria-expanded": String(isOpened) }),
      ),
      isOpened ? this.#table(type) : null,
    );
  }

  /** @param {string} type @param {string} action @param {string} text @param {() => void} listener */
  #button(type, action, text, listener, more = {}) {
    /** @param {Event} event the second half of a double click is ignored, or it would roll back twice */
    const click = (event) => (event instanceof MouseEvent && event.detail > 1 ? undefined : listener());
    return element("button.button.small", { type: "button", text, "aria-label": `${text}: ${type}`, data: { key: `${action} ${type}`, of: type }, on: { click }, ...more });
  }

  /** @param {string} type */
  #table(type) {
    const rows = this.#versions.map((version) =>
      element(
        "tr",
        {},
        element("th", { scope: "row", text: String(version.version) }),
        element("td", { text: when(Date.parse(version.trained_at)) }),
        element("td.number", { text: count(version.readings) }),
        element("td.number", { text: smallShare(version.alarm_rate) }),
        element("td", { text: version.active ? t("in use") : version.shadow ? t("on trial") : t("not in use") }),
        element("td", {}, may("admin") && !version.active ? this.#button(type, `activate ${version.version}`, t`Use version ${version.version}`, () => this.#activate(type, version.version)) : null),
      ),
    );
    const head = ["version", "trained", "readings", "unusual in its test", "state", ""].map((text) => element("th", { scope: "col", text: t(text) }));
    return element("div.table-area", { tabindex: "0", role: "region", "aria-label": t`Versions of ${type}` }, element("table", {}, element("thead", {}, element("tr", {}, ...head)), element("tbody", {}, ...rows)));
  }

  /** @param {string} type */
  #open(type) {
    this.#opened = this.#opened === type ? null : type;
    setQuery({ type: this.#opened });
    this.#versions = [];
    this.#show();
    this.#ask();
  }

  /** @param {string} what @param {() => Promise<string>} call */
  async #do(what, call) {
    if (this.#isBusy) return tell(t("Wait until the last change has finished."), "bad");
    this.#isBusy = true;
    mark(this.element, "busy", true);
    say(this.#part.said, `${what}…`);
    try {
      tell(await call());
    } catch (error) {
      tell(t`${what} failed: ${error.message}.`, "bad");
    }
    this.#isBusy = false;
    mark(this.element, "busy", false);
    this.#ask();
  }

  /** @param {string} type */
  #train(type) {
    this.#do(t("Training"), async () => {
      const report = await api.trainModel(type);
      if (report.activated) return inUse(report);
      if (this.#opened !== type) this.#open(type);
      return t`Version ${report.version} is trained but not in use: it found ${smallShare(report.alarm_rate)} of the test readings unusual, the present one ${smallShare(report.alarm_rate_before)}.`;
    });
  }

  /** @param {string} type @param {number} version */
  async #activate(type, version) {
    if (!(await confirmed(t`Use version ${version} of ${isolated(type)}?`, t("It judges all new readings of this metric. “Roll back” undoes this."), t("Use it")))) return;
    this.#do(t("Changing the version"), async () => inUse(await api.activateModel(type, version)));
  }

  /** @param {string} type */
  #rollBack(type) {
    this.#do(t("Rolling back"), async () => t`${inUse(await api.rollBackModel(type))} To undo this, open “Versions”.`);
  }

  changed() {}

  tick() {
    if (performance.now() - this.#askedAt >= AGAIN_MILLISECONDS && !this.#isBusy) this.#ask();
  }

  dispose() {}
}

/** @param {ModelVersion} model */
const inUse = (model) => t`Version ${model.version} of ${isolated(model.type)} is in use.`;

/** @param {number | null} share */
function tested(share) {
  if (typeof share !== "number") return "";
  return share > 0 ? t`In its test, ${smallShare(share)} of the readings were unusual.` : t("In its test, no reading was unusual.");
}
