// Keeps a page's range, filters and search in the address, so that Back, a reload and a sent link restore them.

export const currentQuery = () => new URLSearchParams(location.hash.replace(/^[^?]*/, ""));

/**
 * Changes parameters of the address without rebuilding the page. Back fires `hashchange`, which does rebuild it.
 * @param {Record<string, string | number | boolean | null | undefined>} values an empty or false value removes its
 * parameter; parameters that are not named stay
 * @param {{push?: boolean}} options with `push`, Back returns to the state before
 */
export function setQuery(values, { push = false } = {}) {
  const query = currentQuery();
  const before = String(query);
  for (const [name, value] of Object.entries(values)) {
    if ((value ?? "") === "" || value === false) query.delete(name);
    else query.set(name, String(value));
  }
  if (String(query) === before) return;
  const hash = (location.hash.split("?")[0] || "#/") + (query.size > 0 ? `?${query}` : "");
  try {
    history[push ? "pushState" : "replaceState"](null, "", hash);
  } catch {
    // Safari refuses changes that come too fast. The page works on with the older address.
  }
}

/** @param {Record<string, string>} values */
function queryOf(values) {
  const query = new URLSearchParams(Object.entries(values).filter(([, value]) => value));
  return query.size > 0 ? `?${query}` : "";
}

/** @param {string} id @param {Record<string, string>} values */
export const deviceAddress = (id, values = {}) => `#/device/${encodeURIComponent(id)}${queryOf(values)}`;

/** @param {string} place a path @param {Record<string, string>} values */
export const placeAddress = (place, values = {}) => (place ? `#/place/${place.split("/").map(encodeURIComponent).join("/")}` : "#/") + queryOf(values);

/** @param {string} setting its name in the API */
export const settingAddress = (setting) => `#/setup${queryOf({ setting })}`;
