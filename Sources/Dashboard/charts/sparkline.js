// A sparkline: a small line of the recent values, without axes.

import { faded, palette } from "../parts/theme.js";
import { drawable, valueScale } from "./value-scale.js";

/** @param {string} priority of the metric's alarm, or "none" */
export function lineColour(priority) {
  const { alarm, warn, info, quiet } = palette();
  return { high: alarm, medium: warn, low: info }[priority] ?? quiet;
}

export class Sparkline {
  #context;
  #width = 0;
  #height = 0;
  #canvas;

  /** @param {HTMLCanvasElement} canvas */
  constructor(canvas) {
    this.#canvas = canvas;
    this.#context = /** @type {CanvasRenderingContext2D} */ (canvas.getContext("2d"));
  }

  /**
   * Sets the size in CSS pixels. The caller passes it, because reading it from the DOM would force a layout.
   * @param {number} width
   * @param {number} height
   */
  resize(width, height) {
    const ratio = Math.min(devicePixelRatio || 1, 2);
    [this.#width, this.#height] = [width, height];
    this.#canvas.width = Math.round(width * ratio);
    this.#canvas.height = Math.round(height * ratio);
    this.#context.setTransform(ratio, 0, 0, ratio, 0, 0);
  }

  /**
   * @param {number[]} values
   * @param {string} colour
   * @param {boolean} isAlarm
   * @param {number[]} times of the values, rising. Without them, the values are spaced evenly.
   * @returns the lowest and highest value, or null if there are too few for a line
   */
  draw(values, colour, isAlarm, times = []) {
    const context = this.#context;
    context.clearRect(0, 0, this.#width, this.#height);
    if (values.length < 2) return null;
    let low = Infinity;
    let high = -Infinity;
    for (const value of values) {
      if (value < low) low = value;
      if (value > high) high = value;
    }
    const { min, span } = valueScale(drawable(low), drawable(high), 0);
    const last = values.length - 1;
    const length = times[last] - times[0];
    /** @param {number} index */
    const x = (index) => 2 + (length > 0 ? (times[index] - times[0]) / length : index / last) * (this.#width - 6);
    /** @param {number} value */
    const y = (value) => this.#height - 3 - ((drawable(value) - min) / span) * (this.#height - 6);
    context.beginPath();
    values.forEach((value, index) => (index ? context.lineTo(x(index), y(value)) : context.moveTo(x(index), y(value))));
    context.strokeStyle = faded(colour, 0.85);
    context.lineWidth = 1.4;
    context.lineJoin = "round";
    context.stroke();
    context.beginPath();
    context.arc(x(last), y(values[last]), isAlarm ? 3 : 2, 0, 7);
    context.fillStyle = colour;
    context.fill();
    return { low, high };
  }
}
