// Reorders an element's children without rebuilding them.

import { focusedElement } from "./dom.js";

/**
 * Makes `children` the content of `parent`, in that order. The keyboard focus stays with a child that moves.
 * @param {Element} parent
 * @param {Element[]} children
 */
export function arrange(parent, children) {
  const focused = focusedElement();
  const wanted = new Set(children);
  for (const child of [...parent.children]) if (!wanted.has(child)) child.remove();
  let place = parent.firstElementChild;
  for (const child of children) {
    if (child === place) place = place.nextElementSibling;
    else parent.insertBefore(child, place);
  }
  if (focused !== focusedElement()) focused?.focus({ preventScroll: true });
}
