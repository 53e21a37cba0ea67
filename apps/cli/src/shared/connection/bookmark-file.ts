import { Option } from "@commander-js/extra-typings";
import type { Bookmark, Store } from "@coterie/client";
import { CliError } from "../../cli-error.ts";
import { readPosition, writePosition } from "../input/position-file.ts";

/** About a thousand keys. A file need not fit into a cookie. */
const BYTES_MAX = 1 << 16;

export function bookmarkOption(): Option<"--bookmark <file>"> {
  return new Option(
    "--bookmark <file>",
    "note in this file what was written and read; reads with it return nothing older",
  ).conflicts("follow");
}

/** A file that does not exist is an empty bookmark. It is also saved if `use` fails, which may have read before. */
export async function withBookmarkFile<T>(
  store: Store,
  file: string,
  use: (bookmark: Bookmark) => Promise<T>,
): Promise<T> {
  if (file === "") throw new CliError("usage", "--bookmark is empty: give the name of a file");
  const bookmark = store.bookmark("", { bytesMax: BYTES_MAX });
  let merged = "";
  const sync = async (): Promise<void> => {
    const text = readPosition(file, "bookmark") ?? "";
    // Another command may have written the file meanwhile.
    if (text !== merged) mergeText(bookmark, text, file);
    merged = bookmark.toString();
    await writePosition(file, merged);
  };
  // This also finds a file that cannot be written, before anything is stored.
  await sync();
  const result = await use(bookmark).catch(async (error: unknown) => {
    await sync().catch(() => {});
    throw error;
  });
  await sync().catch(({ message }: Error) => {
    throw new CliError(
      "internal",
      `the command was carried out, but its bookmark is not saved: ${message}`,
    );
  });
  return result;
}

function mergeText(bookmark: Bookmark, text: string, file: string): void {
  try {
    bookmark.merge(text);
  } catch (error) {
    throw new CliError("usage", `${file}: ${(error as Error).message}, by naming a new file`);
  }
}
