/** A text that is JSON already. Parsing it could lose digits of its numbers. */
export class JsonText {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/**
 * A result as one line of JSON, for a caller that writes it to stdout later. A field may be a list of `JsonText`.
 * docs/reference/json-output.md is generated from the types that this function and `printJson` get.
 */
export function jsonLine(result: object): string {
  if (!Object.values(result).some(isListOfTexts)) return JSON.stringify(result);
  let fields = "";
  for (const [name, value] of Object.entries(result)) {
    if (value === undefined) continue;
    const json = isListOfTexts(value)
      ? `[${value.map(({ text }) => text)}]`
      : JSON.stringify(value);
    fields += `,${JSON.stringify(name)}:${json}`;
  }
  return `{${fields.slice(1)}}`;
}

function isListOfTexts(value: unknown): value is readonly JsonText[] {
  return Array.isArray(value) && value[0] instanceof JsonText;
}
