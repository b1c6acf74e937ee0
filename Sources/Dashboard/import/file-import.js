// One chosen file on its way in: its preview and questions, the import with its progress, and the undo.

import { button } from "../device/editor.js";
import { element, say } from "../parts/dom.js";
import { count, counted } from "../parts/format.js";
import { confirmed } from "../parts/notice.js";
import { quoted, t } from "../words/language.js";
import { ImportOptions, inFormWords } from "./options.js";
import { previewParts } from "./preview.js";
import * as requests from "./requests.js";

const UNDO = t("The readings that the import of this file added are deleted. Devices stay.");
const UNNOTED = t(" The node has no note of this import. Use the same options as for the import. The command starling import --undo --all-equal deletes these readings whoever sent them.");

/** The preview follows a field after this pause in typing. */
const TYPING_MILLISECONDS = 600;

/** The node reads one file at a time, so a preview waits for the one before it. */
let looking = Promise.resolve();

/** @param {Event} event */
const holdPage = (event) => event.preventDefault();

/** @param {"import" | "undo"} action @param {ImportProgress} end */
function outcome(action, { state, readings, changed, kept, reason }) {
  const isImport = action === "import";
  if (state === "stopped") return t`Stopped: ${quoted(reason)}. When that is mended, run it again.`;
  if (state === "broken") return t`Interrupted after ${count(changed)} of ${counted(readings, "reading")}. Run it again to be sure that it is complete${isImport ? t(", which stores nothing twice, or undo it") : ""}.`;
  if (isImport) return t`Imported ${counted(changed, "reading")}. Only recent ones can raise an alarm.`;
  if (kept) return t`Deleted ${count(changed)} of the ${counted(readings, "reading")} in the file.${t` Kept ${count(kept)} that this import is not known to have added, or that another import brought too.`} If a series has learned from them, relearn it on its device's page.`;
  if (changed === 0) return t("The node has none of these readings. Use the same options as for the import.");
  return t`Deleted ${count(changed)} of the ${counted(readings, "reading")} in the file.${changed < readings ? t(" The others were repeated in it, or are not stored.") : ""} If a series has learned from them, relearn it on its device's page.`;
}

export class FileImport {
  #file;
  #options = new ImportOptions(() => this.#look(TYPING_MILLISECONDS));
  #status = element("p", { role: "status", tabindex: "-1" });
  #shown = element("div");
  #progress = element("progress", { hidden: true, "aria-label": t("Progress") });
  #start = element("button.button.small.primary", { type: "button", data: { act: "import" }, on: { click: () => this.#run("import") } });
  #undo = button("undo", t("Undo an import of this file"), () => this.#run("undo"));
  #buttons = element("div.buttons", { hidden: true }, this.#start, this.#undo);
  #stopping = new AbortController();
  #stop = element("div.buttons", { hidden: true }, button("stop", t("Stop"), () => this.#stopping.abort()));
  element;
  /** @type {ImportPreview | null} Null while it does not match the options. */
  #preview = null;
  #looksCount = 0;
  isRunning = false;

  /** @param {File} file */
  constructor(file) {
    this.#file = file;
    this.element = element("div.import-file", {}, element("h3", { dir: "auto", text: file.name }), this.#options.element, this.#shown, this.#progress, this.#status, this.#buttons, this.#stop);
    this.#look();
  }

  /** @param {string} text */
  #say(text, isQuestion = false) {
    say(this.#status, inFormWords(text));
    this.#status.className = isQuestion ? "import-question" : "";
  }

  #look(pause = 0) {
    const look = ++this.#looksCount;
    [this.#preview, this.#buttons.hidden, this.#start.hidden] = [null, true, false];
    this.#say(t("Reading the file…"));
    const paused = new Promise((done) => setTimeout(done, pause));
    looking = Promise.all([looking, paused]).then(async () => {
      if (look !== this.#looksCount) return;
      const answer = await requests.preview(this.#file, this.#options.values).catch((/** @type {Error} */ error) => error);
      if (look !== this.#looksCount) return;
      if (answer instanceof Error) {
        this.#shown.replaceChildren(button("again", t("Try again"), () => this.#look()));
        return this.#say(t`The file was not read: ${answer.message}.`, true);
      }
      this.#options.ask([answer.question ?? "", answer.form, ...answer.warnings]);
      this.#shown.replaceChildren(...previewParts(answer, false));
      this.#say(quoted(answer.question) ?? t("This is only a preview."), answer.question !== null);
      say(this.#start, t`Import ${counted(answer.readings, "reading")}`);
      [this.#preview, this.#buttons.hidden] = [answer, answer.question !== null];
    });
  }

  /** @param {"import" | "undo"} action */
  async #run(action) {
    const preview = this.#preview;
    if (!preview || (action === "undo" && !(await confirmed(t("Delete the readings of this file?"), UNDO, t("Delete"))))) return;
    this.#setRunning(true);
    this.#stopping = new AbortController();
    const verb = action === "import" ? t("Importing") : t("Deleting");
    this.#say(t`${verb}… Keep this page open.`);
    try {
      const end = await requests.run(action, this.#file, this.#options.values, this.#stopping.signal, ({ state, readings, done, reason }) => {
        [this.#progress.max, this.#progress.value] = [readings, done];
        this.#say(state === "waiting" ? t`Waiting: ${quoted(reason)}.` : t`${verb}… Keep this page open.`);
      });
      const warning = end.announced === false ? UNNOTED : "";
      this.#say(outcome(action, end) + warning, end.state !== "done" || warning !== "");
      this.#shown.replaceChildren(...previewParts(preview, action === "import" && end.changed > 0));
      this.#start.hidden = action === "import" && end.state === "done";
    } catch (error) {
      this.#say(this.#stopping.signal.aborted ? t("Stopped.") : t`Not done: ${error.message}.`, true);
    }
    this.#setRunning(false);
  }

  /** @param {boolean} isRunning */
  #setRunning(isRunning) {
    [this.isRunning, this.#buttons.hidden, this.#progress.hidden, this.#stop.hidden] = [isRunning, isRunning, !isRunning, !isRunning];
    this.#status.focus();
    this.#progress.removeAttribute("value");
    this.#options.lock(isRunning);
    (isRunning ? addEventListener : removeEventListener)("beforeunload", holdPage);
  }
}
