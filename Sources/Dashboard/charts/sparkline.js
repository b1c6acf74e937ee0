// A sparkline: a small line of the recent values, without axes. It is an SVG, because browsers give each canvas a
// compositor layer, and dozens of those slow down scrolling. The style sheet sets its size and colour.

import { drawable, valueScale } from "./value-scale.js";

const SVG = "http://www.w3.org/2000/svg";
/** The width and height of the coordinate system, which is stretched to the element. */
const SIZE = 1000;

export class Sparkline {
  element = document.createElementNS(SVG, "svg");
  #line = document.createElementNS(SVG, "path");
  #dot = document.createElementNS(SVG, "path");

  constructor() {
    const attributes = { class: "sparkline", viewBox: `0 0 ${SIZE} ${SIZE}`, preserveAspectRatio: "none", "aria-hidden": "true" };
    for (const [name, value] of Object.entries(attributes)) this.element.setAttribute(name, value);
    this.element.append(this.#line, this.#dot);
  }

  /**
   * @param {number[]} values
   * @param {string} priority of the metric's alarm, or "none"
   * @param {number[]} times of the values, rising. Without them, the values are spaced evenly.
   * @param {number[]} edges the times of the left and the right edge
   * @returns the lowest and highest value, or null if there are too few for a line
   */
  draw(values, priority, times = [], [from, to] = [times[0], times[times.length - 1]]) {
    if (values.length < 2) {
      for (const path of [this.#line, this.#dot]) path.removeAttribute("d");
      return null;
    }
    const [low, high] = [Math.min(...values), Math.max(...values)];
    const { min, span } = valueScale(drawable(low), drawable(high), 0);
    const last = values.length - 1;
    const length = to - from;
    const points = values.map((value, index) => {
      const x = length > 0 ? (times[index] - from) / length : index / last;
      return `${Math.round(x * SIZE)} ${Math.round((1 - (drawable(value) - min) / span) * SIZE)}`;
    });
    if (this.element.dataset.priority !== priority) this.element.dataset.priority = priority;
    this.#line.setAttribute("d", `M${points.join("L")}`);
    this.#dot.setAttribute("d", `M${points[last]}h0`);
    return { low, high };
  }
}
