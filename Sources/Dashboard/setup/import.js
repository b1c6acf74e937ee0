// The Import panel of the Set-up page: lets a person choose a file of past readings.

import { button } from "../device/editor.js";
import { FileImport } from "../import/file-import.js";
import { FILE_MEBIBYTES_MAX } from "../import/requests.js";
import { element } from "../parts/dom.js";
import { tell } from "../parts/notice.js";
import { t } from "../words/language.js";
import { Panel } from "./panel.js";

/** @type {FileImport | undefined} Outlives the page, so that a person can look at the charts and come back to undo. */
let current;

export class ImportSetup {
  #chooser = element("input", { type: "file", hidden: true, "aria-label": t("File"), on: { change: () => this.#take() } });
  #choose = button("add", t("Choose a file"), () => (current?.isRunning ? tell(t("Wait until this file is done."), "bad") : this.#chooser.click()));
  #panel = new Panel({ name: "import", title: t("Import"), purpose: t("Past readings from a CSV or Excel file. You see how it is read before anything is stored."), manual: "send/import.md#on-the-page" }, this.#choose);
  #place = element("div", {}, current?.element);
  element = this.#panel.element;

  constructor() {
    this.element.append(this.#chooser, this.#place);
  }

  add() {
    this.#choose.focus();
  }

  #take() {
    const file = this.#chooser.files?.[0];
    // Otherwise, choosing the same file after correcting it would fire no event.
    this.#chooser.value = "";
    if (!file) return;
    if (file.size > FILE_MEBIBYTES_MAX * 2 ** 20) return tell(t`The file has more than ${FILE_MEBIBYTES_MAX} MiB. Pack it with gzip, or use the command “starling import”.`, "bad");
    current = new FileImport(file);
    this.#place.replaceChildren(current.element);
    this.element.scrollIntoView();
  }
}
