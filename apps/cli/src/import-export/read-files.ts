import { createReadStream } from "node:fs";
import { Readable } from "node:stream";
import { CliError } from "../cli-error.ts";
import type { Line } from "../shared/input/read-lines.ts";
import { BEGINNING, type Progress } from "./checkpoint.ts";
import type { InputFile } from "./input-files.ts";
import {
  type Format,
  type RecordOptions,
  type Records,
  readRecords,
  unitOf,
} from "./read-records.ts";

/** The records of all files of an import, one file after the other. */
export interface FileRecords {
  /** The format of the first file that is read. */
  readonly format: Format;
  /** If there are several files, each line has its `file`. Nothing follows a line that stops the reading. */
  readonly lines: AsyncIterable<Line>;
  /** How far the reading has come, in the bytes that the files have on the disk. */
  bytesRead(): number;
  /** A place for people, such as `line 7` or `record 3 of b.json`. */
  placeInWords(place: Pick<Progress, "file" | "lines">): string;
}

const NO_RECORDS: Records = { format: "jsonl", lines: Readable.from([]) };

/**
 * Opens the files of an import at `from`. It looks into each one first, so that a file with another header or content
 * is refused before a record is written. Throws `CliError`.
 */
export async function readFiles(
  files: readonly InputFile[],
  from: Progress,
  stdin: AsyncIterable<Uint8Array>,
  options: RecordOptions,
): Promise<FileRecords> {
  const isSeveral = files.length > 1;
  const first = from.file ?? 0;
  const formats: Format[] = [];
  const said = new Set<string>();
  let [bytesBefore, position] = [0, 0];

  async function* bytesOf(name: string): AsyncGenerator<Uint8Array> {
    position = 0;
    try {
      // The pieces have Node's default size. Larger ones survive a small garbage collection, and pile up.
      const stream = name === "-" ? stdin : createReadStream(name);
      for await (const piece of stream as AsyncIterable<Uint8Array>) {
        position += piece.length;
        yield piece;
      }
    } catch (error) {
      throw new CliError("usage", `cannot read ${name}: ${(error as Error).message}`);
    }
  }

  async function open(file: number, { offset, lines }: Progress, isLook = false): Promise<Records> {
    const { name } = files[file]!;
    const named = (sentence: string): string => (isSeveral ? `${name}: ${sentence}` : sentence);
    const say = (sentence: string): void => {
      if (isLook || said.has(sentence)) return;
      said.add(sentence);
      options.say?.(named(sentence));
    };
    const bytes = bytesOf(name);
    try {
      const start = { offset, number: lines + 1 };
      const records = await readRecords(bytes, start, { ...options, say });
      formats[file] = records.format;
      return records;
    } catch (error) {
      await bytes.return(undefined);
      throw error instanceof CliError ? new CliError(error.code, named(error.message)) : error;
    }
  }

  async function* joined(opened: Records): AsyncGenerator<Line> {
    for (let file = first; file < files.length; file++) {
      let records = opened;
      try {
        if (file > first) records = await open(file, BEGINNING);
      } catch (error) {
        if (!(error instanceof CliError)) throw error;
        const fault = error.message;
        yield { file, number: 1, nextOffset: 0, text: undefined, fault, stopsReading: true };
        return;
      }
      for await (const line of records.lines) {
        yield { ...line, file };
        if (line.stopsReading) return;
      }
      [bytesBefore, position] = [bytesBefore + (files[file]!.bytes ?? 0), 0];
    }
  }

  for (const [file, { bytes }] of files.entries()) {
    if (file < first) bytesBefore += bytes ?? 0;
    if (file <= first || bytes === undefined) continue;
    for await (const _ of (await open(file, BEGINNING, true)).lines) break;
  }
  // An export of DynamoDB may have no changes, and then no file.
  const opened = files.length > 0 ? await open(first, from) : NO_RECORDS;
  return {
    format: opened.format,
    lines: isSeveral ? joined(opened) : opened.lines,
    bytesRead: () => bytesBefore + position,
    placeInWords: ({ file = 0, lines }) =>
      `${unitOf(formats[file] ?? opened.format)} ${lines}${isSeveral ? ` of ${files[file]!.name}` : ""}`,
  };
}
