import type { Edit } from "./mutation.ts";

/** The bug of this process. */
const edits: readonly Edit[] = JSON.parse(process.env["PLANTED_EDITS"] ?? "[]");

/** Returns the text of a module with its edits, or undefined if it has none. The file on the disk stays as it is. */
export function plant(path: string, read: () => string): string | undefined {
  const own = edits.filter(({ module }) => path.endsWith(`/${module}`));
  if (own.length === 0) return undefined;
  let text = read();
  for (const { module, find, replace } of own) {
    const parts = text.split(find);
    if (parts.length !== 2) throw new Error(`${module} has ${parts.length - 1} times: ${find}`);
    text = parts.join(replace);
  }
  return text;
}
