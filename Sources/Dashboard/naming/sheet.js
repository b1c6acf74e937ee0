// Names from a spreadsheet: downloads the sheet, has the node check a filled one, and applies it after a preview.

import * as api from "../live/api.js";
import { kindKey, names } from "../live/names.js";
import { may } from "../live/session.js";
import { element } from "../parts/dom.js";
import { download } from "../parts/download.js";
import { count, counted, isolated } from "../parts/format.js";
import { tell } from "../parts/notice.js";
import { t } from "../words/language.js";
import { StarterOffers } from "./kinds.js";
import { namesTable } from "./table.js";

/** The largest body that a node accepts. */
const MEBIBYTES_MAX = 8;
const SHEET_MILLISECONDS = 120000;
const LISTED_MAX = 10;

export class Sheet {
  element;
  #file = element("input", { type: "file", accept: ".csv,.tsv,.txt,text/csv", hidden: true, on: { change: () => this.#check() } });
  #choose = element("button.button", { type: "button", text: t("Upload a CSV file"), on: { click: () => this.#file.click() } });
  #result = element("div.sheet-result", { role: "group", "aria-label": t("The uploaded file"), tabindex: "-1", hidden: true });
  /** Numbers the files, so that a slow check cannot replace that of a later one. */
  #turn = 0;
  #offers;

  /** @param {Site} site */
  constructor(site) {
    this.#offers = new StarterOffers(site);
    const save = element("button.button", { type: "button", text: t("Download the sheet"), on: { click: downloadSheet } });
    const help = may("operate")
      ? t("The sheet has a row for every metric. Fill in names, places, kinds and units in a spreadsheet, save it as CSV and upload it. An empty cell changes nothing, and “-” removes a value. “Hall 1/Line 2” is a place inside Hall 1. To change one device, open it below.")
      : t("The sheet has a row for every metric. To change names, sign in with a key that has the operate scope.");
    const buttons = element("div.buttons", {}, save, may("operate") ? this.#choose : null, this.#file);
    this.element = element("section.panel.sheet", { "aria-label": t("Many devices at once") }, element("div.sheet-help", {}, element("h2", { text: t("Many devices at once") }), element("p.quiet", { text: help })), buttons, this.#result, this.#offers.element);
  }

  /** @param {string} state @param {string} title @param {Child[]} details */
  #show(state, title, ...details) {
    const heading = element("h3", { text: title, tabindex: "-1" });
    this.#result.dataset.state = state;
    this.#result.replaceChildren(heading, ...details.flatMap((detail) => detail ?? []));
    this.#result.hidden = false;
    heading.focus();
  }

  async #check() {
    const file = this.#file.files?.[0];
    if (!file) return;
    // Without this, choosing the same file again after a correction fires no event.
    this.#file.value = "";
    const turn = ++this.#turn;
    const name = isolated(file.name);
    this.#show("busy", t`Checking ${name}…`);
    try {
      if (file.size > MEBIBYTES_MAX * 2 ** 20) throw new Error(t`it is larger than ${MEBIBYTES_MAX} MiB: split it into several files`);
      // The bytes are kept, so that Apply sends what was previewed even if the file changes on disk.
      const bytes = await file.arrayBuffer();
      const report = await post(bytes, true);
      if (turn === this.#turn) this.#preview(name, bytes, report);
    } catch (error) {
      if (turn === this.#turn) this.#show("bad", t`${name} was not accepted. Nothing was changed.`, reasons(error));
    }
  }

  /** @param {string} name @param {ArrayBuffer} bytes @param {SheetReport} report */
  #preview(name, bytes, report) {
    const { unknown = [], ignored_columns: ignored = [], preview = [] } = report;
    const warnings = [
      unknown.length > 0 ? element("p.notice", { text: t`${counted(unknown.length, "device has", "devices have")} never reported. Check the spelling: ${listed(unknown)}.` }) : null,
      ignored.length > 0 ? element("p.notice", { text: t`${counted(ignored.length, "column is", "columns are")} ignored: ${listed(ignored)}.` }) : null,
    ];
    if (report.devices + report.metrics === 0) return this.#show("done", t`${name} changes nothing.`, ...warnings);
    const apply = element("button.button.primary", { type: "button", text: t("Apply"), on: { click: () => this.#apply(name, bytes) } });
    const cancel = element("button.button", { type: "button", text: t("Cancel"), on: { click: () => this.#cancel() } });
    this.#show(
      "preview",
      t`${name} names ${extent(report)}. Nothing is saved yet.`,
      ...warnings,
      preview.length > 0 ? namesTable(t("Preview"), preview) : null,
      preview.length > 0 && preview.length < report.devices ? element("p.quiet", { text: t`The preview shows the first ${count(preview.length)}.` }) : null,
      element("div.buttons", {}, apply, cancel),
    );
  }

  #cancel() {
    this.#result.hidden = true;
    this.#choose.focus();
  }

  /** @param {string} name @param {ArrayBuffer} bytes */
  async #apply(name, bytes) {
    this.#show("busy", t`Saving ${name}…`);
    const known = new Set(names.kinds().map(kindKey));
    try {
      this.#show("done", t`Saved the names of ${extent(await post(bytes, false))}.`);
    } catch (error) {
      const again = element("button.button", { type: "button", text: t("Try again"), on: { click: () => this.#apply(name, bytes) } });
      this.#show("bad", error.status < 500 ? t`${name} was not saved.` : t`${name} may not have been saved.`, reasons(error), element("div.buttons", {}, again));
    }
    await names.refresh();
    await this.#offers.offer(names.kinds().filter((kind) => !known.has(kindKey(kind))));
  }
}

/** @param {ArrayBuffer} csv @param {boolean} isDryRun @returns {Promise<SheetReport>} */
const post = (csv, isDryRun) => api.json(isDryRun ? "/names?dry_run=true" : "/names", { method: "POST", csv, timeout: SHEET_MILLISECONDS });

async function downloadSheet() {
  try {
    download(await (await api.request("/names?format=csv", { timeout: SHEET_MILLISECONDS })).blob(), "names.csv");
  } catch (error) {
    tell(t`Not saved: ${error.message}.`, "bad");
  }
}

/** @param {SheetReport} report */
const extent = (report) => t`${counted(report.devices, "device")} and ${counted(report.metrics, "metric")}`;

/** @param {string[]} texts */
function listed(texts) {
  const shown = texts.slice(0, LISTED_MAX).map(isolated).join(", ");
  return texts.length > LISTED_MAX ? t`${shown} and ${count(texts.length - LISTED_MAX)} more` : shown;
}

/** @param {{message: string, errors?: SheetError[]}} error */
function reasons({ message, errors = [] }) {
  if (errors.length === 0) return element("p", { text: t`Reason: ${message}.` });
  const items = errors.map(({ line, field, reason }) => element("li", {}, element("b", { text: line ? t`Line ${line}` : t("File") }), " ", element("span", { text: [field, reason].filter(Boolean).join(" ") })));
  return element("ol.sheet-errors", {}, ...items);
}
