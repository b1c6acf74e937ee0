// The colour theme: light, dark or the system's. The choice is saved in localStorage.

import { storage } from "../fleet/history.js";

const KEY = "starling.theme";
const THEMES = ["auto", "light", "dark"];
/** @type {Set<() => void>} */
const listeners = new Set();

function kept() {
  try {
    const theme = storage()?.getItem(KEY);
    return THEMES.find((known) => known === theme) ?? "auto";
  } catch {
    return "auto";
  }
}

let theme = kept();

function apply() {
  if (theme === "auto") delete document.documentElement.dataset.theme;
  else document.documentElement.dataset.theme = theme;
  renew();
}

function renew() {
  colours = null;
  listeners.forEach((listener) => listener());
}

export function nextTheme() {
  theme = THEMES[(THEMES.indexOf(theme) + 1) % THEMES.length];
  try {
    storage()?.setItem(KEY, theme);
  } catch {
    // Without storage, the choice lasts until the page is closed.
  }
  apply();
  return theme;
}

export const currentTheme = () => theme;

/**
 * Registers a listener for colour changes, after which canvases need a redraw.
 * @param {() => void} listener
 */
export function onThemeChange(listener) {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

/** @type {Palette | null} */
let colours = null;

/** Returns the theme's colours for canvas drawing. They are read from the style sheet and cached. */
export function palette() {
  if (colours) return colours;
  const probe = document.createElement("span");
  document.body.append(probe);
  /** @param {string} name */
  const read = (name) => {
    probe.style.color = `var(--${name})`;
    return getComputedStyle(probe).color;
  };
  colours = {
    text: getComputedStyle(document.body).color,
    quiet: read("quiet"),
    line: read("line"),
    alarm: read("alarm"),
    warn: read("warn"),
    info: read("info"),
    surface: read("surface"),
    accent: read("accent"),
    series: Array.from({ length: 8 }, (_, index) => read(`series-${index}`)),
    rem: Number.parseFloat(getComputedStyle(document.documentElement).fontSize) || 16,
  };
  probe.remove();
  return colours;
}

/**
 * Returns the colour with opacity `share`.
 * @param {string} colour
 * @param {number} share
 */
export function faded(colour, share) {
  const parts = colour.match(/[\d.]+/g) ?? [0, 0, 0];
  return `rgb(${parts[0]} ${parts[1]} ${parts[2]} / ${share})`;
}

// The cached size of a rem depends on the window's size.
addEventListener("resize", () => (colours = null));
matchMedia("(prefers-color-scheme: dark)").addEventListener("change", renew);
apply();
