// The German catalogue, which a language model translated from the English.

import { alarms } from "./de/alarms.js";
import { changes } from "./de/changes.js";
import { devices } from "./de/devices.js";
import { due } from "./de/due.js";
import { duty } from "./de/duty.js";
import { exploring } from "./de/exploring.js";
import { findings } from "./de/findings.js";
import { files } from "./de/import.js";
import { limits } from "./de/limits.js";
import { modbus } from "./de/modbus.js";
import { pages } from "./de/pages.js";
import { places } from "./de/places.js";
import { rules } from "./de/rules.js";
import { settings } from "./de/settings.js";
import { setup } from "./de/setup.js";
import { system } from "./de/system.js";
import { terms } from "./de/terms.js";

/** @type {Record<string, string>} */
export const german = { ...alarms, ...changes, ...devices, ...due, ...duty, ...exploring, ...findings, ...files, ...limits, ...modbus, ...pages, ...places, ...rules, ...settings, ...setup, ...system, ...terms };
