// Saves the readings of the visible range as one CSV file, with names, place and units.

import { names } from "../live/names.js";
import { download } from "../parts/download.js";
import { counted, fieldTime, isolated } from "../parts/format.js";
import { tell } from "../parts/notice.js";
import { t } from "../words/language.js";
import { readings } from "./requests.js";

const BYTES_MAX = 1 << 30;
const HEADER_BYTES_MAX = 1024;
const NAME_CHARACTERS_MAX = 50;
/** An export that takes longer than this says that it is under way. */
const QUICK_MILLISECONDS = 1000;
const LINE_FEED = 10;

let isRunning = false;

/** @param {string} id @param {string[]} types @param {number} from @param {number} to */
async function joined(id, types, from, to) {
  let [all, longest] = [new Blob(), new Blob()];
  for (const type of types) {
    const part = await readings(id, type, from, to).catch((error) => {
      if (error.status !== 404) throw error;
    });
    if (!part) continue;
    const start = new Uint8Array(await part.slice(0, HEADER_BYTES_MAX).arrayBuffer());
    const header = start.subarray(0, start.indexOf(LINE_FEED) + 1);
    // Only a series of states has the last column.
    if (header.length > longest.size) longest = part.slice(0, header.length);
    all = new Blob([all, part.slice(header.length)]);
    if (all.size > BYTES_MAX) throw new Error(t("the file is too large; choose a shorter period or fewer metrics"));
  }
  if (all.size === 0) throw new Error(t("there are no readings in this period"));
  return new Blob([longest, all], { type: "text/csv" });
}

/** @param {DeviceContext} context @param {string[]} types */
export async function exportReadings({ id, range: { from, to } }, types) {
  if (isRunning) return tell(t("An export is under way. Wait until it is saved."));
  isRunning = true;
  const timer = setTimeout(() => tell(t`Exporting ${counted(types.length, "metric")}…`), QUICK_MILLISECONDS);
  const subject = types.length === 1 ? `${names.device(id)} ${names.metric(id, types[0])}` : names.device(id);
  const name = `${[...subject].slice(0, NAME_CHARACTERS_MAX).join("")} ${fieldTime(from).replace("T", " ")}.csv`.replace(/[\\/:*?"<>|]/g, "-");
  try {
    download(await joined(id, types, from, to), name);
    tell(t`Saved ${isolated(name)}.`);
  } catch (error) {
    tell(t`Not saved: ${error.message}.`, "bad");
  }
  clearTimeout(timer);
  isRunning = false;
}
