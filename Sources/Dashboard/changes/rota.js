// A change of a place's rota in plain words.

import { lengthText } from "../device/clause-words.js";
import { isolated } from "../parts/format.js";
import { timeText } from "../places/turns.js";
import { t } from "../words/language.js";

/** @param {Turn} turn */
const timeKey = ({ hours, from, until }) => [hours, from, until].join();
/** @param {Turn} turn */
const whoText = ({ who }) => who.map(isolated).join(", ");
/** @param {Turn} turn @param {Turn[]} rota */
const title = (turn, rota) => (turn.from ? t`the swap ${timeText(turn, rota)}` : t`the turn “${timeText(turn, rota)}”`);
/** @param {Turn[]} some @param {Turn[]} others */
const without = (some, others) => some.filter((turn) => !others.some((one) => timeKey(one) === timeKey(turn) && whoText(one) === whoText(turn)));

/** @param {PlantEdit<{place?: string[], next_after?: string[], rota?: Turn[]}>} edit */
export function rotaText({ old, new: now }) {
  const place = isolated((now ?? old)?.place?.[0] ?? "");
  if (!now) return t`${place}: the rota was removed.`;
  const [before, after] = [old?.rota ?? [], now.rota ?? []];
  const [gone, come] = [without(before, after), without(after, before)];
  const lines = come.map((turn) => {
    const index = gone.findIndex((one) => timeKey(one) === timeKey(turn));
    if (index < 0) return t`${place}: ${title(turn, after)} was added, with ${whoText(turn)}.`;
    return t`${place}: ${title(turn, after)} now has ${whoText(turn)} instead of ${whoText(gone.splice(index, 1)[0])}.`;
  });
  lines.push(...gone.map((turn) => t`${place}: ${title(turn, before)} with ${whoText(turn)} was removed.`));
  const [was, is] = [old, now].map((rota) => rota?.next_after?.[0] ?? "");
  if (old && was !== is) lines.push(t`${place}: the next on duty is now told after ${lengthText(is)}.`);
  return lines.join("\n") || t`${place}: the turns of the rota were changed.`;
}
