// Shows how the node has understood a file.

import { names } from "../live/names.js";
import { deviceAddress } from "../parts/address.js";
import { element } from "../parts/dom.js";
import { count, counted, number, withUnit } from "../parts/format.js";
import { quoted, t } from "../words/language.js";
import { inFormWords } from "./options.js";

const MARGIN_MILLISECONDS = 60000;

/** The month is a word, so that a wrong order of day and month shows. The zone is the reader's, and may not be the file's. */
const SPELLED = new Intl.DateTimeFormat(undefined, { year: "numeric", month: "short", day: "numeric", hour: "numeric", minute: "2-digit", timeZoneName: "short" });

/** @type {Record<string, string>} The roles of columns, as ColumnRoles.swift names them. */
const ROLES = { time: t("time:"), device: t("device:"), metric: t("metric:"), tags: t("tags:"), unit: t("unit:"), status: t("status:"), values: t("values:"), "not read": t("not read:") };
const ROLE_WORDS = new RegExp(`'.*?'(?=$|[ ,;])|(${Object.keys(ROLES).join("|")}):|column (\\d+)|(beside it,)| and (\\d+) more`, "g");

/**
 * Words a text such as "time: 'Date'; values: column 2", and keeps the file's own headings.
 * @param {string} columns
 */
const rolesText = (columns) => columns.replace(ROLE_WORDS, (heading, role, column, beside, more) => (role ? ROLES[role] : column ? t`column ${column}` : beside ? t("beside it,") : more ? t` and ${more} more` : heading));

/** @param {ImportedSeries} series @param {boolean} isStored */
function seriesItem({ device_id, type, unit = "", is_new, readings, first, last, min, max, states }, isStored) {
  const href = deviceAddress(device_id, { from: String(Date.parse(first) - MARGIN_MILLISECONDS), to: String(Date.parse(last) + MARGIN_MILLISECONDS) });
  const name = element("b", {}, element("bdi", { text: names.device(device_id) }), " · ", element("bdi", { text: names.metric(device_id, type) }));
  const facts = [
    isStored ? element("a", { href }, name) : name,
    isStored ? null : element("span.quiet", { text: is_new ? t("a new series") : t("adds to a known series") }),
    element("span.setting-more", { text: t`${counted(readings, "reading")} of ${min < max && !states ? t`${number(min)} to ` : ""}${states?.join(" / ") ?? withUnit(max, unit)}, ${SPELLED.formatRange(new Date(first), new Date(last))}` }),
  ];
  return element("li.setting", {}, element("span.setting-facts", {}, ...facts));
}

/** @param {ImportPreview} preview @param {boolean} isStored whether the series can be opened */
export function previewParts({ form, columns, skipped, warnings, series_count, series }, isStored) {
  return [
    form ? element("p.quiet", { text: t`Read as ${inFormWords(form.split(", ").map(quoted).join(", "))}. ${rolesText(columns).replace(/^./, (letter) => letter.toUpperCase())}` }) : null,
    element("ul", {}, ...series.map((one) => seriesItem(one, isStored))),
    series_count > series.length ? element("p.quiet", { text: t`And ${count(series_count - series.length)} more series.` }) : null,
    skipped > 0 ? element("p.setting-doubt", { text: t`Skipped: ${counted(skipped, "row or cell", "rows or cells")}.` }) : null,
    element("ul", {}, ...warnings.map((text) => element("li.setting-doubt", { dir: "auto", text: inFormWords(quoted(text)) }))),
  ].flatMap((part) => part ?? []);
}
