export const code = (text: string): string => `\`${text}\``;

/** Plain text as Markdown. Code in backticks stays code, flags become code, and pages of the manual become links. */
export function prose(text: string): string {
  return text.replace(
    /`[^`]*`|(?<![\w-])(--[a-z][a-z\d-]*)|\bdocs\/([\w/-]+\.md(?:#[\w-]+)?)|([\\<*[~]|\b_)/g,
    (whole, flag?: string, page?: string, special?: string) => {
      if (flag !== undefined) return code(flag);
      if (page !== undefined) return `[${whole}](../${page})`;
      return special === undefined ? whole : `\\${special}`;
    },
  );
}

/** A table without its empty columns. Without rows, it is an empty text. */
export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  if (rows.length === 0) return "";
  const columns = [...head.keys()].filter((column) => rows.some((row) => row[column]));
  const line = (row: readonly string[]): string => {
    const cells = columns.map((column) => row[column]!.replace(/\s+/g, " ").replaceAll("|", "\\|"));
    return `| ${cells.join(" | ")} |`;
  };
  return [line(head), `|${"---|".repeat(columns.length)}`, ...rows.map(line)].join("\n");
}

export function paragraphs(blocks: readonly string[]): string {
  return blocks.filter((block) => block !== "").join("\n\n");
}

/** Takes pairs of a name and a text, and returns each different text with all its names. */
export function namesByText(pairs: readonly (readonly [string, string])[]): [string, string[]][] {
  const names = new Map<string, string[]>();
  for (const [name, text] of pairs) names.set(text, [...(names.get(text) ?? []), name]);
  return [...names];
}
