// The German catalogue of the errors and warnings that the page quotes from the node. A language model translated it.

import { alarms } from "./de-quoted/alarms.js";
import { broker } from "./de-quoted/broker.js";
import { devices } from "./de-quoted/devices.js";
import { files } from "./de-quoted/files.js";
import { imports } from "./de-quoted/imports.js";
import { libraries } from "./de-quoted/libraries.js";
import { modbus } from "./de-quoted/modbus.js";
import { plant } from "./de-quoted/plant.js";
import { requests } from "./de-quoted/requests.js";
import { settings } from "./de-quoted/settings.js";
import { setup } from "./de-quoted/setup.js";
import { store } from "./de-quoted/store.js";
import { kinds } from "./de-values.js";
import { Templates } from "./templates.js";

const catalogue = { ...alarms, ...broker, ...devices, ...files, ...imports, ...libraries, ...modbus, ...plant, ...requests, ...settings, ...setup, ...store };

/**
 * Receivers.swift rewords a text about several addresses for the single one of a form.
 * @param {string} english
 */
const asSent = (english) => english.replace("comma-separated addresses that start", "one that starts");

export const quotes = new Templates(Object.fromEntries(Object.entries(catalogue).map(([english, german]) => [asSent(english), german])), kinds);
