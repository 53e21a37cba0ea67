/** Narrower machines have no room for words, so their texts end after the first row. */
const LETTERS_MIN = 7;

/**
 * The rows in which a machine shows a value, with this many letters in each. The note at its end says for whom the
 * value is kept. It stays when the text is cut, unless there is room for little else.
 */
export function rowsOf(text: string, note: string, letters: number, rowsMax: 1 | 2): string[] {
  if (text.length + note.length <= letters) return [text + note];
  if (rowsMax === 2 && letters >= LETTERS_MIN) {
    const [first, rest] = broken(text, letters);
    return [first, shortened(rest, note, letters)];
  }
  return [shortened(text, note, letters)];
}

/** Breaks a text after a word, if one ends in the first row. */
function broken(text: string, letters: number): [string, string] {
  if (text.length <= letters) return [text, ""];
  const space = text.lastIndexOf(" ", letters);
  return space > 0
    ? [text.slice(0, space), text.slice(space + 1)]
    : [text.slice(0, letters), text.slice(letters)];
}

function shortened(text: string, note: string, letters: number): string {
  if (text.length + note.length <= letters) return (text + note).trimStart();
  const end = letters >= LETTERS_MIN && 2 * note.length <= letters ? note : "";
  if (text.length + end.length <= letters) return text + end;
  return `${text.slice(0, letters - end.length - 1)}…${end}`;
}
