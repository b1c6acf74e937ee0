// A change of a place's rota in plain words.

import { lengthText } from "../device/clause-words.js";
import { isolated } from "../parts/format.js";
import { swapText, turnHoursText } from "../places/turns.js";
import { t } from "../words/language.js";

/** @typedef {Record<string, string[] | undefined>} Members */

/** @param {string[]} some @param {string[]} others */
const without = (some = [], others = []) => [...new Set(some)].filter((text) => !others.includes(text));
/** @param {Members} rota */
const swapsOf = ({ from = [], until = [] }) => from.map((start, index) => swapText(start, until[index]));
/** @param {Members} rota */
const hoursOf = ({ turn = [] }) => turn.filter((hours) => hours !== "always").map(turnHoursText);

/**
 * The node lists each member of all turns together, so the words cannot say who has which turn.
 * @param {PlantEdit<Members>} edit
 */
export function rotaText({ old, new: now }) {
  const place = isolated((now ?? old)?.place?.[0] ?? "");
  if (!now) return t`${place}: the rota was removed.`;
  if (!old) return t`${place}: a rota was set up, with ${without(now.who).map(isolated).join(", ")}.`;
  const [was, is] = [old, now].map((rota) => rota.next_after?.[0] ?? "");
  const lines = [
    ...without(hoursOf(now), hoursOf(old)).map((hours) => t`${place}: the turn “${hours}” was added.`),
    ...without(hoursOf(old), hoursOf(now)).map((hours) => t`${place}: the turn “${hours}” was removed.`),
    ...without(swapsOf(now), swapsOf(old)).map((span) => t`${place}: the swap ${span} was added.`),
    ...without(swapsOf(old), swapsOf(now)).map((span) => t`${place}: the swap ${span} was removed.`),
    ...without(now.who, old.who).map((name) => t`${place}: ${isolated(name)} is now on the rota.`),
    ...without(old.who, now.who).map((name) => t`${place}: ${isolated(name)} is no longer on the rota.`),
    ...(was === is ? [] : [t`${place}: the next on duty is now told after ${lengthText(is)}.`]),
  ];
  return lines.join("\n") || t`${place}: the turns of the rota were changed.`;
}
