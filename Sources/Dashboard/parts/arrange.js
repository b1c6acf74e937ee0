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

/**
 * Replaces the content of `parent`. A child that equals its replacement stays, and keeps the focus and selected text.
 * @param {Element} parent
 * @param {Element[]} children
 */
export function renew(parent, children) {
  const old = new Map([...parent.children].map((child) => [child.outerHTML, child]));
  const kept = children.map((child) => {
    const markup = child.outerHTML;
    const equal = old.get(markup);
    old.delete(markup);
    return equal ?? child;
  });
  arrange(parent, kept);
}
