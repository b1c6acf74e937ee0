// The functions to call after a change.

export class Listeners {
  /** @type {Set<() => void>} */
  #all = new Set();

  /** @param {() => void} listener @returns {() => void} removes the listener */
  add(listener) {
    this.#all.add(listener);
    return () => this.#all.delete(listener);
  }

  tell() {
    for (const listener of this.#all) {
      try {
        listener();
      } catch (error) {
        // A failing listener must not stop the others, or the polling.
        console.error(error);
      }
    }
  }
}
