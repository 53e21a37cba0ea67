// The JSON that `coterie commit` reads: a list of checks, puts and deletes.
import { createReadStream } from "node:fs";
import {
  ENTRIES_MAX,
  type Entry,
  EXAMPLE_ENTRY,
  entryOf,
  fieldsOf,
  MalformedEntry,
  TOO_MANY_ENTRIES,
} from "@coterie/gateway/entries";
import { CliError } from "../../cli-error.ts";
import { compactJson } from "../../import-export/compact-json.ts";
import { decodeInput } from "../../import-export/decode-input.ts";
import { splitJson } from "../../import-export/split-json.ts";
import type { Terminal } from "../../shared/output/terminal.ts";
import { visible } from "../../shared/output/visible.ts";

/** Reads a JSON array of entries, or entries that follow one another. The file `-` is stdin. Throws `CliError`. */
export async function readTransaction(terminal: Terminal, file: string): Promise<Entry[]> {
  const source = file === "-" ? "stdin" : file;
  const refusal = (why: string) => new CliError("usage", `${source}: ${why}. Nothing was written`);
  const entries: Entry[] = [];
  const bytes = decodeInput(chunksOf(terminal, file), undefined);
  for await (const { number, beginLine, text, fault } of splitJson(bytes)) {
    if (entries.length === ENTRIES_MAX) throw refusal(TOO_MANY_ENTRIES);
    try {
      if (text === undefined) throw new MalformedEntry(fault);
      entries.push(entryIn(text));
    } catch (error) {
      if (!(error instanceof MalformedEntry)) throw error;
      throw refusal(`entry ${number}, in line ${beginLine}: ${visible(error.message)}`);
    }
  }
  if (entries.length === 0) throw refusal(`there is no entry, such as ${EXAMPLE_ENTRY}`);
  return entries;
}

async function* chunksOf({ stdin }: Terminal, file: string): AsyncGenerator<Uint8Array> {
  try {
    for await (const chunk of file === "-" ? stdin : createReadStream(file))
      yield Buffer.from(chunk);
  } catch (error) {
    throw new CliError("usage", `cannot read ${file}: ${(error as Error).message}`);
  }
}

/** People write these files by hand, so a field that is there twice is a slip. */
function entryIn(text: string): Entry {
  try {
    JSON.parse(text);
  } catch (error) {
    throw new MalformedEntry(`it is not JSON (${(error as Error).message})`);
  }
  const fields = new Map<string, string>();
  for (const [name, field] of fieldsOf(compactJson(text))) {
    if (fields.has(name)) throw new MalformedEntry(`it has the field "${name}" twice`);
    fields.set(name, field);
  }
  return entryOf(fields);
}
