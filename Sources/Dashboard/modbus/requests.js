// The requests about Modbus.

import { json, request } from "../live/api.js";

/** @returns {Promise<ModbusLink[]>} */
export const states = async () => (await json("/modbus")).links;
/** @returns {Promise<{id: string, map: LinkMap}[]>} */
export const maps = () => json("/modbus/links");
/** @param {LinkMap[]} links */
export const putLinks = (links) => request("/modbus/links", { method: "POST", body: { links } });
/** @param {Blob} file JSON or a sheet, which the node tells apart by the content */
export const putFile = (file) => request("/modbus/links", { method: "POST", csv: file });
/** @param {string} id */
export const removeLink = (id) => request(`/modbus/links?id=${encodeURIComponent(id)}`, { method: "DELETE" });
/** @param {LinkMap} link with one device @returns {Promise<ModbusProbe>} */
export const probe = (link) => json("/modbus/probe", { method: "POST", body: link });
