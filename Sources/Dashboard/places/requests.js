// The requests about places and their calendars and rotas.

import { json, list } from "../live/api.js";
import { isObject } from "../live/shapes.js";

/** @param {unknown} place @returns {place is PlantPlace} */
const isPlace = (place) => isObject(place) && typeof place.path === "string";

/** The node lists each place before those below it. */
export const places = () => list("/places", isPlace);

/**
 * The place and those around it, the innermost first, as far as the reader may see them.
 * @param {PlantPlace[]} all
 * @param {string} path
 */
export const around = (all, path) => all.filter((place) => `${path}/`.toLowerCase().startsWith(`${place.path}/`.toLowerCase())).reverse();

/**
 * Asks for a place and those around it. Empty if there is no such place.
 * @param {string} path
 */
export async function ownAndAround(path) {
  const found = around(await places(), path);
  return found[0]?.path.toLowerCase() === path.toLowerCase() ? found : [];
}

/** @param {string} id @param {{rota: Turn[], next_after?: string}} body @returns {Promise<PlantPlace & {warnings?: string[]}>} */
export const setRota = (id, body) => json(`/places/${id}`, { method: "PATCH", body });

/** @param {string} id @param {{open?: string | null, holidays?: string[], work?: import("./work.js").WeeklyWork[]}} body @returns {Promise<PlantPlace>} */
export const setCalendar = (id, body) => json(`/places/${id}`, { method: "PATCH", body });

/** @param {string} id @param {ArrayBuffer} calendar an `.ics` file @returns {Promise<PlantPlace & {skipped?: string[]}>} */
export const addHolidays = (id, calendar) => json(`/places/${id}`, { method: "PATCH", calendar });
