// Matches search words against text, in any script and regardless of case and accents.

/** @param {string} text */
export function folded(text) {
  if (/^[\n -~]*$/.test(text)) return text.toLowerCase();
  return text.normalize("NFKD").replace(/[\u0300-\u036f]/g, "").toUpperCase().toLowerCase().replaceAll("ς", "σ");
}

/** The words of the last query, which a search tests against thousands of devices. */
let last = { query: "", words: /** @type {string[]} */ ([]) };

/** @param {string} query */
export function wordsOf(query) {
  if (query !== last.query) last = { query, words: folded(query).split(/\s+/).filter(Boolean) };
  return last.words;
}

/** @param {string} text @param {string} query */
export function hasWords(text, query) {
  const plain = folded(text);
  return wordsOf(query).every((word) => plain.includes(word));
}
