/**
 * Says that a text is YAML, XML or HTML, which would otherwise be taken for a table. Undefined: it is none of them.
 * `text` may be the beginning of a file.
 */
export function unsupportedFormat(text: string): string | undefined {
  const [first = "", ...others] = text
    .split(/\r?\n|\r/)
    .filter((line) => line.trim() !== "" && !line.startsWith("#"))
    .slice(0, 10);
  if (/^\s*<[!?]?[A-Za-z]/.test(first)) {
    const isHtml = /^\s*<(!doctype\s+)?html\b/i.test(first);
    return refusal(isHtml ? "HTML" : "XML");
  }
  const isYaml =
    /^(---(\s|$)|%YAML\b|\s*- [^,;\t|]+:(\s|$))/.test(first) ||
    [first, ...others].every((line) => /^\s*(- |[\w"'][^,;\t|]*:(\s|$))/.test(line));
  return isYaml ? refusal("YAML") : undefined;
}

function refusal(format: string): string {
  return `this looks like ${format}, which import does not read: convert it to JSON lines, with a tool that keeps all digits of long numbers`;
}
