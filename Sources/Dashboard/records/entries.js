// Lists of notes, planned work and struck readings, and the requests that change them.

import { NAMELESS, author } from "../alarms/person.js";
import { json, query, request } from "../live/api.js";
import { journal } from "../live/journal.js";
import { names } from "../live/names.js";
import { may } from "../live/session.js";
import { deviceAddress, placeAddress } from "../parts/address.js";
import { element } from "../parts/dom.js";
import { counted, moment, when } from "../parts/format.js";
import { tell } from "../parts/notice.js";
import { t } from "../words/language.js";

/** After a strike the node reads up to four weeks of the series before it answers. */
const CHANGE_MILLISECONDS = 60000;
/** @type {Record<string, string>} */
const ROUTES = { note: "/notes", work: "/work", strike: "/history/strike", view: "/views" };

/** @param {string} kind @param {object} body */
export async function add(kind, body) {
  await json(ROUTES[kind], { method: "POST", body: { ...body, by: author() }, timeout: CHANGE_MILLISECONDS });
  await journal.refresh();
}

/** @param {JournalEntry} entry */
export async function withdraw({ kind, id }) {
  try {
    await request(`${ROUTES[kind]}/${id}${query({ by: author() })}`, { method: "DELETE", timeout: CHANGE_MILLISECONDS });
  } catch (error) {
    tell(t`Not done: ${error.message}.`, "bad");
  }
  await journal.refresh();
}

/** @param {string[]} ends */
function spanOf(...ends) {
  return [...new Set(ends.map((end) => moment(Date.parse(end))))].join(t(" to "));
}

/**
 * Only the texts that Starling itself has written are translated.
 * @param {JournalEntry} entry
 */
export function textOf({ kind, type, to, text, note, reason }) {
  if (kind === "strike" && !type) return t("Sparkplug messages may have been lost or late, so these values may have been outdated");
  if ((reason ?? text) === "A Sparkplug birth may have been missed, so these values may be outdated or of another metric") {
    return t("A Sparkplug birth may have been missed, so these values may be outdated or of another metric");
  }
  if (to && text === "The clock of the edge node seems to have changed, so readings in this span may have wrong times") {
    return t("The clock of the edge node seems to have changed, so readings in this span may have wrong times");
  }
  if (to && text === "Presumed values: the edge node confirmed some repetitions in this span late or never") {
    return t("Presumed values: the edge node confirmed some repetitions in this span late or never");
  }
  return text ?? note ?? reason;
}

/** @param {JournalEntry} entry */
function headOf({ kind, device_id = "", type = "", at = "", from = "", to = "", until = "", struck = 0, min = NaN, max = NaN }) {
  if (kind === "note") return to ? spanOf(at, to) : when(Date.parse(at));
  if (kind === "work") return t`Planned work from ${when(Date.parse(from))} until ${when(Date.parse(until))}`;
  if (!type) return t`${spanOf(from, to)}: repeated values struck out`;
  if (!struck) return t`${spanOf(from, to)}: readings struck out`;
  const values = [...new Set([min, max])].map((value) => names.value(device_id, type, value)).join(t(" to "));
  return t`${moment(Date.parse(from))}: ${counted(struck, "reading")} struck out, ${values}`;
}

/** @param {JournalEntry & {recurring?: boolean}} entry @param {string} shown the device whose page this is */
export function entryItem(entry, shown = "") {
  const { kind, device_id: id, type = "", place, by, written } = entry;
  const device = id && id !== shown ? element("a", { href: deviceAddress(id, { type }), dir: "auto", text: names.device(id) }) : null;
  const about = place ?? (id && type ? names.metric(id, type) : "");
  if (entry.recurring) {
    const calendar = element("a", { href: placeAddress(place ?? "", { tab: "calendar" }), text: t("Every week, by the calendar") });
    return element("li.entry", { data: { kind } }, element("b", { text: headOf(entry) }), element("bdi", { text: about }), calendar, element("p.entry-text", {}, element("bdi", { text: textOf(entry) })));
  }
  const undo = kind === "strike" ? t("Put back") : kind === "work" ? t("End now") : t("Take back");
  return element(
    "li.entry",
    { data: { kind } },
    element("b", { text: headOf(entry) }),
    device,
    about ? element("bdi", { text: about }) : null,
    may("operate") ? element("button.link", { type: "button", text: undo, data: { act: "withdraw" }, on: { click: () => withdraw(entry) } }) : null,
    element("p.entry-text", {}, element("bdi", { text: textOf(entry) }), element("span.quiet", {}, " – ", ...(by === NAMELESS ? [] : [element("bdi", { text: by }), ", "]), when(Date.parse(written)))),
  );
}

export class EntryList {
  element = element("ol.entries");
  #shown = "";

  /**
   * Leaves equal items alone, so that the focus stays.
   * @param {JournalEntry[]} entries
   * @param {string} [device]
   */
  show(entries, device) {
    const items = entries.map((entry) => entryItem(entry, device));
    const shown = JSON.stringify([entries.map(({ id }) => id), items.map((item) => item.textContent)]);
    if (shown !== this.#shown) this.element.replaceChildren(...items);
    this.#shown = shown;
  }
}
