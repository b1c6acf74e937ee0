// One line of History: when, what, why, for how long, and what people did.

import { recordOf } from "../alarms/alarm-row.js";
import { endingOf, isActive, isDue, isLimitLater, isService } from "../alarms/facts.js";
import { names } from "../live/names.js";
import { t } from "../words/language.js";
import { deviceAddress } from "./address.js";
import { element } from "./dom.js";
import { explain } from "./explain.js";
import { counted, dateOf, duration, minuteOf, moment } from "./format.js";

const KINDS = { anomaly: "unusual", silence: "silent", fleet: "group" };
/** A link to a short alarm shows at least this much of the chart on each side. */
const MARGIN_MILLISECONDS = 900000;

/** @param {HistoryEntry} entry @param {number} now */
export function episodeItem(entry, now) {
  const start = Date.parse(entry.start);
  const end = entry.end ? Date.parse(entry.end) : null;
  const length = end === null ? t`going on for ${duration(now - start)}` : end > start ? t`lasted ${duration(end - start)}` : t("one reading");
  const alarm = "priority" in entry ? entry : null;
  const word = "priority" in entry ? entry.priority : entry.finding?.of_series ? "silent" : isDue(entry) ? "Due" : KINDS[entry.kind];
  // The line stands under the day of its start, so a time without a date means that day.
  /** @param {number} time */
  const timeText = (time) => (dateOf(time) === dateOf(start) ? minuteOf(time) : moment(time, start));
  const record = alarm ? recordOf(alarm, timeText) : [];
  const broken = isLimitLater(entry) ? t` since ${timeText(Date.parse(entry.limit_since ?? ""))}` : "";
  return element(
    "li.episode",
    { data: { open: end === null, episode: entry.id } },
    element("time.episode-time", { datetime: entry.start, text: minuteOf(start) }),
    element("span.priority", { text: t(word), data: { priority: alarm && isActive(alarm) ? alarm.priority : "none" } }),
    element("p.episode-subject", {}, ...subject(entry, start, end)),
    element("p.episode-reason", { text: explain(entry) + broken }),
    element("p.episode-length", { text: (alarm && alarm.times > 1 ? `${length}, ${counted(alarm.times, "time")}` : length) + endingOf(alarm) }),
    alarm ? element("p.episode-record", {}, ...(record.length > 0 ? record : [t("Not marked as seen")])) : null,
  );
}

/** @param {HistoryEntry} entry @param {number} start @param {number | null} end */
function subject(entry, start, end) {
  const id = entry.device_id;
  const cause = "priority" in entry ? entry.cause : entry.kind;
  if (cause === "system") return [element("a.where", { href: "#/cluster", text: t`Starling's ${t(entry.what ?? "")}` })];
  const isMissing = (cause === "silence" || entry.what === "silence") && !entry.finding?.of_series;
  const type = isMissing || entry.what === "together" || (isDue(entry) && !isService(entry)) ? "" : entry.type;
  const margin = Math.max((end ?? start) - start, MARGIN_MILLISECONDS);
  const address = deviceAddress(id, end === null || isDue(entry) ? { type } : { type, from: String(start - margin), to: String(end + margin) });
  const where =
    cause === "fleet"
      ? element("span.where", { text: "devices" in entry ? counted(entry.devices, "device") : t("Many devices") })
      : element("a.where", { href: address, dir: "auto", text: entry.device_name || names.device(id) });
  const metric = type && (entry.type_name || names.metric(id, type));
  return [where, " ", element("bdi.episode-type", { text: metric }), " ", element("span.episode-place", {}, element("bdi", { text: entry.place || names.place(id) }))];
}
