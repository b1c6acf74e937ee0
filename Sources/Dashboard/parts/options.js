// Fills a select with choices that change over time.

import { element } from "./dom.js";

/**
 * Keeps the first option. Leaves equal options alone, because replacing them would close the open list.
 * @param {HTMLSelectElement} select
 * @param {string[]} values
 * @param {string} chosen stays on offer even if it is not among the values
 */
export function offer(select, values, chosen) {
  const wanted = !chosen || values.includes(chosen) ? values : [...values, chosen];
  const [first, ...known] = select.options;
  if (wanted.length !== known.length || wanted.some((value, index) => value !== known[index].value)) {
    select.replaceChildren(first, ...wanted.map((value) => element("option", { value, text: value })));
  }
  if (select.value !== chosen) select.value = chosen;
}
