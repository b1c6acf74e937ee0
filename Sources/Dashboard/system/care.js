// The panel that shows the room on the disks and the last backup. It also reads the nodes' troubles.

import * as api from "../live/api.js";
import { may } from "../live/session.js";
import { settingAddress } from "../parts/address.js";
import { renew } from "../parts/arrange.js";
import { element } from "../parts/dom.js";
import { counted, isolated, number, when } from "../parts/format.js";
import { t } from "../words/language.js";

/** @type {[string, number][]} */
const UNITS = [["TB", 1e12], ["GB", 1e9], ["MB", 1e6], ["kB", 1e3]];
const DAY_SECONDS = 86400;
/** A forecast beyond this many days says only that there is no hurry. */
const DAYS_MAX = 730;

/** @param {number} bytes */
function room(bytes) {
  const [unit, size] = UNITS.find(([, least]) => bytes >= least) ?? ["bytes", 1];
  return `${number(bytes >= 10 * size ? Math.floor(bytes / size) : Math.floor((10 * bytes) / size) / 10)} ${unit}`;
}

/** @param {number | null} seconds */
function forecast(seconds) {
  if (seconds === null) return t("It has not been seen to fill steadily.");
  const days = Math.floor(seconds / DAY_SECONDS);
  return t`At the present rate that lasts ${days < 1 ? t("less than a day") : days > DAYS_MAX ? t("for years") : t`about ${counted(days, "day")}`}.`;
}

/** @param {SystemView["nodes"]} nodes */
export function backupLine(nodes) {
  const times = nodes.map(({ last_backup }) => Date.parse(last_backup ?? "")).filter(Number.isFinite);
  if (times.length > 0) return t`The last backup was made ${when(Math.max(...times))}, and passed its check.`;
  return nodes.some((node) => node.makes_backups) ? t("No backup has been made yet.") : t("Starling makes no backups.");
}

/**
 * Returns each trouble once, although several nodes may see it.
 * @param {SystemView | null} view
 */
function troublesOf(view) {
  return [...new Map(view?.nodes.flatMap((node) => node.troubles).map((trouble) => [trouble.type, trouble])).values()];
}

export class CarePanel {
  #lines = element("div.care-lines", {}, element("p.quiet", { text: t("asking…") }));
  element = element("section.panel.wide.care", { "aria-label": t("Disks and backups") }, element("h2", { text: t("Disks and backups") }), this.#lines);
  /** @type {SystemTrouble[]} */
  troubles = [];

  async ask() {
    try {
      const view = await api.system();
      this.troubles = troublesOf(view);
      const disks = view.nodes.flatMap(({ name, disks }) => disks.map((disk) => t`Node ${isolated(name)} has ${room(disk.free_bytes)} of ${room(disk.size_bytes)} free for ${isolated(disk.folder)}. ${forecast(disk.full_in_seconds)}`));
      const link = may("admin") && !view.nodes.some((node) => node.makes_backups) ? element("a", { href: settingAddress("backup_dir"), text: t("Turn on daily backups") }) : null;
      renew(this.#lines, [...disks.map((text) => element("p", { text })), element("p", {}, `${backupLine(view.nodes)} `, link)]);
    } catch (error) {
      this.troubles = [];
      renew(this.#lines, [element("p.quiet", { text: t`Not known: ${error.message}.` })]);
    }
  }
}
