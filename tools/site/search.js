// Runs in the browser, and fills TypeDoc's search dialog from the sections of `search-index.ts`.
/** @typedef {{ url: string, page: string, heading: string, text: string, weight: number }} Section */

const RESULTS_MAX = 30;
const field = document.getElementById("tsd-search-input");

/**
 * A section must have every word. Words in its heading count most, and then the words as one phrase in its text.
 * @param {Section} section @param {RegExp[]} words @param {RegExp} phrase @returns {number}
 */
function scoreOf({ page, heading, text, weight }, words, phrase) {
  let score = text.match(phrase) ? 3 : 0;
  for (const word of words) {
    const inHeading = heading.match(word)?.[0];
    const count = text.match(word)?.length ?? 0;
    if (!inHeading && count === 0 && !page.match(word)) return 0;
    score += 0.1 + (3 * count) / (count + 1 + text.length / 1000);
    if (inHeading) score += 4 + (3 * inHeading.length) / heading.length;
  }
  return score * weight;
}

/** @param {string} tag @param {object} properties @param {(Node | string)[]} children @returns {HTMLElement} */
function element(tag, properties, ...children) {
  const made = Object.assign(document.createElement(tag), properties);
  made.append(...children);
  return made;
}

/** @param {Section} section @param {RegExp} anyWord @param {RegExp} phrase @returns {HTMLElement} */
function linkTo({ url, page, heading, text }, anyWord, phrase) {
  const marked = (plain) =>
    plain.split(anyWord).map((part, i) => (i % 2 === 1 ? element("mark", {}, part) : part));
  const found = text.search(text.match(phrase) ? phrase : anyWord);
  const start = text.lastIndexOf(" ", found - 50) + 1;
  const title = heading.endsWith(page) ? heading : `${page} › ${heading}`;
  return element(
    "a",
    { href: document.documentElement.dataset.base + url, tabIndex: -1 },
    element("strong", {}, ...marked(title)),
    element("small", {}, start > 0 ? "… " : "", ...marked(text.slice(start, start + 170)), " …"),
  );
}

function search() {
  if (window.sections === undefined) return;
  const typed = field.value.match(/[^\s"`]+/g) ?? [];
  const patterns = typed.map((word) => word.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&"));
  // A word matches from its beginning, so that "lock" finds "locks" and not "clock".
  const matcher = (pattern) => new RegExp(`(?:(?<![a-z])|(?![a-z]))(${pattern})`, "gi");
  const words = patterns.map(matcher);
  const phrase = matcher(patterns.join(" "));
  const anyWord = matcher(patterns.join("|"));
  const items = (typed.length === 0 ? [] : window.sections)
    .map((section) => ({ section, score: scoreOf(section, words, phrase) }))
    .filter(({ score }) => score > 0)
    .sort((a, b) => b.score - a.score)
    .slice(0, RESULTS_MAX)
    .map(({ section }, i) =>
      element("li", { id: `result:${i}`, role: "option" }, linkTo(section, anyWord, phrase)),
    );
  field.setAttribute("aria-activedescendant", items[0]?.id ?? "");
  items[0]?.setAttribute("aria-selected", "true");
  document.getElementById("tsd-search-results").replaceChildren(...items);
  document.getElementById("tsd-search-status").textContent =
    typed.length > 0 && items.length === 0 ? "No section has all of these words." : "";
}

// A result on the same page loads nothing, so the dialog must close as it does after Escape.
document.getElementById("tsd-search-results").addEventListener("click", () => {
  field.closest("dialog").dispatchEvent(new Event("cancel"));
});
field.addEventListener("input", search);
document.getElementById("tsd-search-script").addEventListener("load", search);
search();
