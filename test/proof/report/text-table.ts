import { markdownTable } from "markdown-table";

/** A Markdown table whose columns are also aligned as plain text. */
export function textTable(head: readonly string[], rows: readonly (readonly string[])[]): string {
  return markdownTable([head, ...rows]);
}

export function thousands(value: number): string {
  return Math.round(value).toLocaleString("en");
}
