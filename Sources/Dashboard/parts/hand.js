// Tracks whether the user is aiming at something, so that lists can postpone changes that would move it.

/** A pointer that has rested this long is not aiming. A wall display with a parked mouse must keep updating. */
const REST_MILLISECONDS = 6000;

/** @type {EventTarget[]} The element under the pointer and its ancestors. */
let path = [];
let movedAt = -Infinity;

for (const name of ["pointermove", "pointerdown"]) {
  addEventListener(name, (event) => ([path, movedAt] = [event.composedPath(), performance.now()]), { passive: true, capture: true });
}
document.documentElement.addEventListener("pointerleave", (event) => {
  // A finger leaves after each tap, but the next tap is aimed at the same layout.
  if (event.pointerType !== "touch") path = [];
});

/** @param {Element} area */
export const isAimedAt = (area) => performance.now() - movedAt < REST_MILLISECONDS && path.includes(area);

/**
 * Whether the part must keep its layout. Parts inside one `data-steady` element hold still together, because a change
 * in one would shift the others.
 * @param {Element} part
 */
export const isHeld = (part) => isAimedAt(part.closest("[data-steady]") ?? part);
