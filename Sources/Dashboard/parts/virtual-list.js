// A virtual list of equally high rows. Only visible rows are in the DOM, so ten thousand scroll as fast as thirty.

import { focusedElement } from "./dom.js";

/** Extra rows rendered above and below the viewport. */
const OVERSCAN = 8;
/** This long after scrolling stops, the DOM order is updated to match the visual order. */
const REST_MILLISECONDS = 250;
/** The cast is for TypeScript 4.8, whose DOM library lacks this value. */
const INSTANT = /** @type {ScrollBehavior} */ ("instant");

/**
 * @template Item
 * @template {{element: HTMLElement, link: HTMLElement, index: number}} Row
 */
export class VirtualList {
  #list;
  #make;
  #show;
  /** @type {Item[]} */
  #items = [];
  /** @type {Row[]} */
  #rows = [];
  #rowHeight = 0;
  #frame = 0;
  #restTimer = 0;
  /** @type {Item | null} The item under the keyboard cursor. Its index may change. */
  #current = null;
  #currentIndex = 0;
  #abort = new AbortController();

  /**
   * @param {HTMLElement} list
   * @param {() => Row} make creates a row
   * @param {(row: Row, item: Item, index: number) => void} show fills a row
   */
  constructor(list, make, show) {
    this.#list = list;
    this.#make = make;
    this.#show = show;
    const signal = this.#abort.signal;
    addEventListener("scroll", () => this.#request(), { passive: true, signal });
    addEventListener("resize", () => this.#resize(), { signal });
    list.addEventListener("keydown", (event) => this.#key(event), { signal });
    list.addEventListener("focusin", (event) => this.#noteFocus(event), { signal });
  }

  /** @param {Item[]} items */
  set items(items) {
    this.#items = items;
    (this.#list.closest("[role=table]") ?? this.#list).setAttribute("aria-rowcount", String(items.length + 1));
    if (!this.#rowHeight) this.#measure();
    this.#list.style.height = `${items.length * this.#rowHeight}px`;
    const place = this.#current === null ? -1 : items.indexOf(this.#current);
    this.#currentIndex = place >= 0 ? place : Math.min(this.#currentIndex, Math.max(0, items.length - 1));
    this.#layOut();
  }

  /** Whether the list has the keyboard focus. The caller then postpones reordering. */
  get hasFocus() {
    return this.#list.contains(document.activeElement);
  }

  /** Updates the visible rows. */
  refresh() {
    for (const row of this.#rows) if (row.index >= 0 && row.index < this.#items.length) this.#show(row, this.#items[row.index], row.index);
  }

  dispose() {
    this.#abort.abort();
    cancelAnimationFrame(this.#frame);
    clearTimeout(this.#restTimer);
  }

  #request() {
    if (this.#frame) return;
    this.#frame = requestAnimationFrame(() => {
      this.#frame = 0;
      this.#layOut();
    });
  }

  #resize() {
    this.#rowHeight = 0;
    for (const row of this.#rows) row.index = -1;
    this.items = this.#items;
  }

  #measure() {
    const row = this.#rows[0] ?? this.#addRow();
    row.element.hidden = false;
    this.#rowHeight = row.element.getBoundingClientRect().height || 48;
  }

  #addRow() {
    const row = this.#make();
    row.index = -1;
    this.#list.append(row.element);
    this.#rows.push(row);
    return row;
  }

  #layOut() {
    const top = this.#list.getBoundingClientRect().top;
    const first = Math.max(0, Math.floor(-top / this.#rowHeight) - OVERSCAN);
    // A list below the window keeps its first rows, so that the Tab key can reach it.
    const last = Math.min(this.#items.length, Math.ceil(Math.max(0, innerHeight - top) / this.#rowHeight) + OVERSCAN);
    while (this.#rows.length < last - first) this.#addRow();
    const focused = this.#rows.find((row) => row.index >= 0 && row.element.contains(document.activeElement));
    const free = [];
    const placed = new Set();
    for (const row of this.#rows) {
      if (row.index >= first && row.index < last) placed.add(row.index);
      else if (row !== focused) free.push(row);
    }
    // The focused row moves with its item, so that the focus never lands on a different item.
    if (focused && this.#currentIndex !== focused.index && this.#items[this.#currentIndex] === this.#current) {
      const other = this.#rows.find((row) => row !== focused && row.index === this.#currentIndex);
      if (other) this.#put(other, focused.index);
      this.#put(focused, this.#currentIndex);
      placed.add(this.#currentIndex);
    }
    for (let index = first; index < last; index += 1) {
      if (placed.has(index)) continue;
      const row = free.shift();
      if (row) this.#put(row, index);
    }
    for (const row of free) this.#hide(row);
    for (const row of this.#rows) {
      if (row.index < 0) continue;
      if (row.index >= this.#items.length) this.#hide(row);
      else this.#show(row, this.#items[row.index], row.index);
      row.link.tabIndex = row.index === this.#currentIndex ? 0 : -1;
    }
    clearTimeout(this.#restTimer);
    this.#restTimer = setTimeout(() => this.#order(), REST_MILLISECONDS);
  }

  /** @param {Row} row @param {number} index */
  #put(row, index) {
    if (row.element.hidden) row.element.hidden = false;
    row.index = index;
    row.element.style.transform = `translateY(${index * this.#rowHeight}px)`;
    // Row 1 is the header.
    row.element.setAttribute("aria-rowindex", String(index + 2));
  }

  /** @param {Row} row */
  #hide(row) {
    row.index = -1;
    row.element.hidden = true;
  }

  /** Sorts the rows in the DOM, because screen readers follow DOM order. */
  #order() {
    if (this.hasFocus) return;
    const seen = this.#rows.filter((row) => row.index >= 0).sort((one, other) => one.index - other.index);
    if (seen.every((row, place) => this.#list.children[place] === row.element)) return;
    this.#list.prepend(...seen.map((row) => row.element));
  }

  /** @param {FocusEvent} event */
  #noteFocus(event) {
    const row = this.#rows.find((one) => one.element.contains(/** @type {Node} */ (event.target)));
    if (row && row.index >= 0) this.#take(row.index);
  }

  /** @param {KeyboardEvent} event */
  #key(event) {
    const page = Math.max(1, Math.floor(innerHeight / this.#rowHeight) - 3);
    /** @type {Record<string, number | undefined>} */
    const steps = { ArrowDown: 1, ArrowUp: -1, PageDown: page, PageUp: -page, Home: -Infinity, End: Infinity };
    const step = steps[event.key];
    if (step === undefined || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    const index = Math.min(this.#items.length - 1, Math.max(0, this.#currentIndex + step));
    const top = this.#list.getBoundingClientRect().top + index * this.#rowHeight;
    const margin = this.#rowHeight * 2;
    if (top < margin) scrollBy({ top: top - margin, behavior: INSTANT });
    else if (top + this.#rowHeight > innerHeight - margin) scrollBy({ top: top + this.#rowHeight - innerHeight + margin, behavior: INSTANT });
    this.#blurQuietly();
    this.#layOut();
    this.#take(index);
    this.#rows.find((row) => row.index === index)?.link.focus({ preventScroll: true });
  }

  /** Drops the focus so that its row can be reused for another item. */
  #blurQuietly() {
    this.#current = null;
    if (this.hasFocus) focusedElement()?.blur();
  }

  /** @param {number} index */
  #take(index) {
    this.#currentIndex = index;
    this.#current = this.#items[index] ?? null;
    for (const row of this.#rows) row.link.tabIndex = row.index === index ? 0 : -1;
  }
}
