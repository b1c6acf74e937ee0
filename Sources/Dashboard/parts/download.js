// Saves a file that the page has fetched.

import { element } from "./dom.js";

/** The browser reads the address some time after the click. */
const KEPT_MILLISECONDS = 60000;

/** @param {Blob} file @param {string} name */
export function download(file, name) {
  const address = URL.createObjectURL(file);
  element("a", { href: address, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(address), KEPT_MILLISECONDS);
}
