// Draws a QR code that the node has computed.

import { t } from "../words/language.js";

const SVG = "http://www.w3.org/2000/svg";
/** The light margin that ISO/IEC 18004 asks for, in modules. */
const MARGIN = 4;

/** @param {string[]} rows `1` for each dark module */
export function qrCode(rows) {
  const [picture, path] = [document.createElementNS(SVG, "svg"), document.createElementNS(SVG, "path")];
  const size = rows.length + 2 * MARGIN;
  const attributes = { class: "qr-code", viewBox: `${-MARGIN} ${-MARGIN} ${size} ${size}`, role: "img", "aria-label": t("The link as a QR code"), "shape-rendering": "crispEdges" };
  for (const [name, value] of Object.entries(attributes)) picture.setAttribute(name, value);
  path.setAttribute("d", rows.flatMap((row, y) => [...row].map((module, x) => (module === "1" ? `M${x} ${y}h1v1h-1z` : ""))).join(""));
  picture.append(path);
  return picture;
}
