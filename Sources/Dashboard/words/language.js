// The reader's language, and the functions that word a text in it (docs/develop/decisions/0056).
// No module of the worker may import this one: a worker misses the messages that come while it waits for the catalogue.

const KEY = "starling.language";
/** @type {Record<string, string>} Each language by its code, under its own name. */
export const LANGUAGES = { en: "English", de: "Deutsch" };

function chosen() {
  try {
    return localStorage.getItem(KEY) ?? "";
  } catch {
    return "";
  }
}

export const language = [chosen(), ...navigator.languages].map((tag) => tag.split("-")[0]).find((code) => Object.hasOwn(LANGUAGES, code)) ?? "en";

const loadingQuotes = language === "de" ? import("./de-quoted.js").then((module) => module.quotes, () => null) : null;
/** @type {Record<string, string>} The texts by their English templates, which have `{}` in the place of each value. */
const catalogue = language === "de" ? await import("./de.js").then((module) => module.german, () => ({})) : {};
const quotes = await loadingQuotes;

/**
 * Call it with a text, or put it before a template literal. A translation takes the values in order, or by number: `{0}`.
 * @param {TemplateStringsArray | string} text
 * @param {unknown[]} values
 */
export function t(text, ...values) {
  const template = typeof text === "string" ? text : text.join("{}");
  const worded = Object.hasOwn(catalogue, template) ? catalogue[template] : template;
  let next = 0;
  return values.length === 0 ? worded : worded.replace(/\{(\d*)\}/g, (_, number) => String(values[number === "" ? next++ : Number(number)]));
}

/**
 * Words an error or a warning that the node has sent in English. Decide by the English text, and show this one.
 * @template {string | null | undefined} Text
 * @param {Text} text
 * @returns {Text | string}
 */
export const quoted = (text) => (quotes && typeof text === "string" ? quotes.word(text) : text);

/**
 * Words the markup's own texts and labels.
 * @param {ParentNode & Node} root
 */
export function translate(root) {
  const texts = document.createTreeWalker(root, NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) texts.currentNode.nodeValue = texts.currentNode.nodeValue?.replace(/\S(.*\S)?/, (text) => t(text)) ?? "";
  for (const name of ["aria-label", "title"]) {
    for (const one of root.querySelectorAll(`[${name}]`)) one.setAttribute(name, t(one.getAttribute(name) ?? ""));
  }
  for (const template of root.querySelectorAll("template")) translate(template.content);
}

/** @param {string} code */
export function chooseLanguage(code) {
  try {
    localStorage.setItem(KEY, code);
  } catch {
    // Without storage, the browser's own setting decides.
  }
  location.reload();
}
