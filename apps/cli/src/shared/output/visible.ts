/** Control characters, and characters that move or reverse the text after them. */
const HIDDEN = /[\p{Cc}\u200e\u200f\u2028-\u202e\u2066-\u2069]/gu;
const COLOUR = "\u001b\\[[\\d;]*m";
const HIDDEN_OR_COLOUR = new RegExp(`${COLOUR}|${HIDDEN.source}`, "gu");
const SHORT: Readonly<Record<string, string>> = { "\n": "\\n", "\r": "\\r", "\t": "\\t" };

/**
 * Shows a value, key or name that somebody else has chosen as one line. Characters that would begin a new line, colour
 * the terminal or control it are escaped as in JSON.
 */
export function visible(text: string): string {
  return text.replace(HIDDEN, spell);
}

/** Shows a text that somebody else has chosen, and leaves its line ends as they are. */
export function visibleLines(text: string): string {
  return text.replace(HIDDEN, spellButLines);
}

/**
 * For everything that coterie prints, including its colours. This is the last protection, for texts that nobody thought
 * of.
 */
export function printable(text: string): string {
  return text.replace(HIDDEN_OR_COLOUR, (hidden) =>
    hidden.length > 1 ? hidden : spellButLines(hidden),
  );
}

function spellButLines(hidden: string): string {
  return hidden === "\n" || hidden === "\t" ? hidden : spell(hidden);
}

function spell(hidden: string): string {
  return SHORT[hidden] ?? `\\u${hidden.charCodeAt(0).toString(16).padStart(4, "0")}`;
}
