// Matches search words against text, in any script and regardless of case and accents.
// The node's search (SearchText.swift) folds text in the same way.

const ACCENTS = /[\u0300-\u036f\u0591-\u05bd\u05c1\u05c2\u064b-\u065f]/g;
/** @type {Record<string, string>} Letters that Unicode does not decompose. */
const PLAIN = { ß: "ss", ς: "σ", ı: "i", ø: "o", ł: "l", đ: "d", æ: "ae", œ: "oe" };
const UNDECOMPOSED = new RegExp(`[${Object.keys(PLAIN).join("")}]`, "g");

/** @param {string} text */
export function folded(text) {
  if (/^[\n -~]*$/.test(text)) return text.toLowerCase();
  return text.normalize("NFKD").toLowerCase().replace(ACCENTS, "").replace(UNDECOMPOSED, (letter) => PLAIN[letter]);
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

/**
 * A test for each number that follows a word, as in "Chiller 4". It passes neither "Chiller 14" nor "Chiller 2, Shop 4".
 * @param {string} query
 * @returns {RegExp[]} for folded text
 */
export function numberedIn(query) {
  const words = wordsOf(query);
  const pairs = words.slice(1).map((number, index) => [words[index], number]).filter(([word, number]) => /\D$/.test(word) && /^\d+$/.test(number));
  return pairs.map(([word, number]) => new RegExp(`${word.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")}\\p{L}*[ _#.-]*0*${number}(?!\\d)`, "u"));
}
