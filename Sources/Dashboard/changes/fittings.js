// The edit of a replacement in plain words.

import { names } from "../live/names.js";
import { isolated, when } from "../parts/format.js";
import { t } from "../words/language.js";

/** @typedef {Record<string, string[] | undefined>} Fitting */

/** @param {Fitting | null} fitting @returns {string[]} a sentence for each metric that goes on under another name or unit */
function matchTexts(fitting) {
  return (fitting?.match ?? []).flatMap((row) => {
    const match = Object.fromEntries(row.split("\n").map((line) => line.split(/=(.*)/, 2)));
    const isConverted = match.old_unit && match.new_unit && match.old_unit !== match.new_unit;
    // The states of a metric go where the metric goes.
    if (!match.new || (match.old === match.new && !isConverted) || (match.old.endsWith(".state") && !match.chosen)) return [];
    const [from, to] = ["old", "new"].map((side) => isolated(isConverted ? `${match[side]} (${match[`${side}_unit`]})` : match[side]));
    return t`${from} goes on as ${to}.`;
  });
}

/**
 * The new sensor, if this edit gives it the names of the old one or takes them back.
 * @param {PlantEdit<Fitting>} edit
 */
export const heirIn = ({ kind, old, new: now }) => (kind === "fitting" && (!old?.begun || now?.withdrawn) ? now?.by?.[0] : undefined);

/** @param {PlantEdit<Fitting>} edit */
export function fittingText({ subject, old, new: now }) {
  const [from, to] = [subject, (now ?? old)?.by?.[0] ?? ""].map(isolated);
  if (!now || now.withdrawn) return t`The replacement of ${from} by ${to} was taken back.`;
  if (old && now.reused && !old.reused) return t`${from} is in use elsewhere. Its limits and history stay with ${to}.`;
  const at = when(Date.parse(now.at?.[0] ?? ""));
  const known = new Set(matchTexts(old));
  // An old sensor that is in use elsewhere has no heir, and the name of other equipment.
  const named = names.heir(subject);
  const title = names.device(named) !== named && (named !== subject || !now.begun) ? `${isolated(names.device(named))}: ` : "";
  const sentence = !now.begun ? t`${to} will replace ${from} from ${at}.` : now.dating?.[0] === "person" ? t`${to} replaces ${from} since ${at}.` : t`${to} replaces ${from}.`;
  return [title + sentence, ...matchTexts(now).filter((text) => !known.has(text))].join("\n");
}
