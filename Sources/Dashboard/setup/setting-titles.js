// What the page calls the settings, on the Set-up page and in the list of changes.

import { t } from "../words/language.js";

/** @type {Record<string, string>} By their names in the API. */
export const SETTING_TITLES = { language: t("Language of messages"), public_url: t("Address for links"), smtp: t("Mail server"), heartbeat: t("Heartbeat"), backup_dir: t("Daily backups") };
