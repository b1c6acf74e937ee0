// Finds the template that a finished text of the node was made from, and words the text by its translation.
//
// A translation takes the values in order, or by number: `{0}`. A value stays as it is, unless its place names a kind:
// `{:text}` or `{0:text}` is itself a text of the node, `{:either}` may be one or a name, and each language has further kinds.

/** @typedef {(value: string) => string | null} Kind Words a value, or returns null if it is not of this kind. */
/** @typedef {{pieces: string[], kinds: string[], translation: string, isTelling: boolean}} Template */
/** @typedef {{text: string, score: number}} Match The score counts the characters that templates account for. */

const PLACE = /\{(\d?)(?::([a-z]+))?\}/g;
/** A template with so many words of its own is recognised even if a text within it is not. */
const TELLING_WORDS = 3;
/** A text stays as it is if it is longer, or has more ways to be split into values. The search must not hold up the page. */
const [LENGTH_MAX, SPLITS_MAX] = [2000, 100000];
const REMEMBERED_MAX = 500;

/** @param {string} translation @param {(index: number, kind: string) => string} fill */
function filled(translation, fill) {
  let next = 0;
  return translation.replace(PLACE, (_, number, kind = "") => fill(number === "" ? next++ : Number(number), kind));
}

/** @param {[string, string]} entry @returns {Template} */
function templateOf([english, translation]) {
  /** @type {string[]} */
  const kinds = [];
  filled(translation, (index, kind) => (kinds[index] = kind));
  return { pieces: english.split("{}"), kinds, translation, isTelling: (english.match(/[a-z]+/gi) ?? []).length >= TELLING_WORDS };
}

export class Templates {
  #templates;
  #kinds;
  /** @type {Map<string, string>} The page words the same troubles again and again. */
  #worded = new Map();
  /** @type {Map<string, Match | null>} The parts of the present text. */
  #parts = new Map();
  #splits = 0;

  /** @param {Record<string, string>} catalogue @param {Record<string, Kind>} kinds */
  constructor(catalogue, kinds) {
    this.#templates = Object.entries(catalogue).map(templateOf);
    this.#kinds = kinds;
  }

  /**
   * Returns the text itself if it fits no template.
   * @param {string} text
   */
  word(text) {
    const known = text.length > LENGTH_MAX ? text : this.#worded.get(text);
    if (known !== undefined) return known;
    [this.#parts, this.#splits] = [new Map(), 0];
    const match = this.#best(text);
    const worded = match && this.#splits <= SPLITS_MAX ? match.text : text;
    if (this.#worded.size >= REMEMBERED_MAX) this.#worded.clear();
    this.#worded.set(text, worded);
    return worded;
  }

  /**
   * Of all ways to read the text, takes the one that leaves the least to the values.
   * @param {string} text
   * @returns {Match | null}
   */
  #best(text) {
    let best = this.#parts.get(text);
    if (best !== undefined) return best;
    best = null;
    for (const template of this.#templates) {
      const { pieces, translation } = template;
      if (!text.startsWith(pieces[0]) || !text.endsWith(pieces[pieces.length - 1])) continue;
      const values = this.#values(template, text.slice(pieces[0].length), 0);
      const score = values ? pieces.join("").length + scoreOf(values) : 0;
      if (values && score > (best?.score ?? 0)) best = { text: filled(translation, (index) => values[index].text), score };
    }
    this.#parts.set(text, best);
    return best;
  }

  /**
   * Splits the rest of a text into the template's values, from the one at `index` on.
   * @param {Template} template @param {string} rest @param {number} index
   * @returns {Match[] | null}
   */
  #values(template, rest, index) {
    const after = template.pieces.slice(index + 1);
    if (after.length === 0) return rest === "" ? [] : null;
    if (!after.every((piece) => rest.includes(piece))) return null;
    let best = null;
    for (let end = after.length === 1 ? rest.length - after[0].length : 0; end <= rest.length; end++) {
      if (!rest.startsWith(after[0], end)) continue;
      if (++this.#splits > SPLITS_MAX) return null;
      const value = this.#value(template, rest.slice(0, end), index);
      const others = value && this.#values(template, rest.slice(end + after[0].length), index + 1);
      if (value && others && (!best || value.score + scoreOf(others) > scoreOf(best))) best = [value, ...others];
    }
    return best;
  }

  /** @param {Template} template @param {string} value @param {number} index @returns {Match | null} */
  #value({ kinds, isTelling }, value, index) {
    const kind = kinds[index];
    if (kind === "text" || kind === "either") return this.#best(value) ?? (isTelling || kind === "either" || value === "" ? { text: value, score: 0 } : null);
    const text = kind ? this.#kinds[kind](value) : value;
    return text === null ? null : { text, score: 0 };
  }
}

/** @param {Match[]} matches */
const scoreOf = (matches) => matches.reduce((sum, { score }) => sum + score, 0);
