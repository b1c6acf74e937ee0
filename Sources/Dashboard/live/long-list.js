// Reads a JSON array of objects in slices, so that megabytes of it do not block scrolling or typing.

const SLICE_BYTES = 32768;
const BUSY_MILLISECONDS_MAX = 8;
const [QUOTE, BACKSLASH, OPEN_LIST, CLOSE_LIST, OPEN, CLOSE] = new TextEncoder().encode('"\\[]{}');

/**
 * @param {Uint8Array} bytes
 * @param {(item: unknown) => void} take
 * @throws {SyntaxError} if the bytes are not a complete array
 */
export async function readLongList(bytes, take) {
  const decoder = new TextDecoder();
  let restedAt = performance.now();
  for (let start = 0, end = 0; start === 0 || start < bytes.length; start = end) {
    end = endOfSlice(bytes, start);
    // Every slice but the first begins after an item, so a placeholder stands in for that item.
    const items = JSON.parse(`${start > 0 ? "[0" : ""}${decoder.decode(bytes.subarray(start, end))}${end < bytes.length ? "]" : ""}`);
    if (!Array.isArray(items)) throw new SyntaxError("not a list");
    for (const item of items.slice(start > 0 ? 1 : 0)) take(item);
    if (performance.now() - restedAt < BUSY_MILLISECONDS_MAX) continue;
    await nextTask();
    restedAt = performance.now();
  }
}

/** @param {Uint8Array} bytes @param {number} start 0 or the end of an item */
function endOfSlice(bytes, start) {
  let depth = start > 0 ? 1 : 0;
  let isText = false;
  for (let index = start; index < bytes.length; index += 1) {
    const byte = bytes[index];
    if (byte === BACKSLASH) index += 1;
    else if (byte === QUOTE) isText = !isText;
    else if (isText) continue;
    else if (byte === OPEN || byte === OPEN_LIST) depth += 1;
    else if ((byte === CLOSE || byte === CLOSE_LIST) && --depth === 1 && index - start >= SLICE_BYTES) return index + 1;
  }
  return bytes.length;
}

/** Lets the browser handle input and paint. A timer would take a second in a hidden tab. */
function nextTask() {
  const { port1, port2 } = new MessageChannel();
  port2.postMessage(null);
  return new Promise((resume) => (port1.onmessage = resume)).finally(() => port1.close());
}
