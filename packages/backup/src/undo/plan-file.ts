// The plan of an undo is a file, so that it can be larger than memory, and people can edit it. Its first line is a
// `PlanHead` as JSON. Each further line is one key: what people read, and the key's states as `data`.

import { ByteReader, ByteWriter, encodeUtf8 } from "@coterie/core";
import { hashOf } from "@coterie/versions";
import { BackupError } from "../model/backup-error.ts";
import { chunksOf, joinBytes } from "../ports/directory.ts";
import type { Codecs, ReadableFile } from "../ports/machine.ts";

export interface PlanHead {
  readonly clusterId: string;
  readonly bucket: string;
  readonly generation: number;
  /** The window as the marks make it, in milliseconds since the Unix epoch. */
  readonly beginMs: number;
  readonly endMs: number;
  /** No write of the window was acknowledged before this time, which is a little before `beginMs`. */
  readonly earliestMs: number;
  /** The directory of the backup, if it follows. */
  readonly backup?: string | undefined;
  /** The window as the user has named it. */
  readonly fromMs?: number | undefined;
  readonly toMs?: number | undefined;
  readonly plannedMs: number;
}

/** One key of a plan. */
export interface PlanLine {
  /** Like the next five fields, this is only for people. */
  readonly key: string;
  readonly group?: string | undefined;
  /** The beginning of the value. Null: the key is absent. */
  readonly before: string | null;
  /** At the end of the window. Only present with `overwrite`. */
  readonly after?: string | null | undefined;
  readonly now: string | null;
  /** After the undo, without `overwrite`. Only present with `reverse`. */
  readonly result?: string | null | undefined;
  readonly action: "restore" | "delete" | "reverse" | "skip";
  /**
   * Present if a later write stands in the way of the undo, or of a part of it. True: the key gets its old value all
   * the same. It is the one field that people may change.
   */
  readonly overwrite?: boolean | undefined;
  readonly rowKey: Uint8Array;
  /** Encoded version sets: before the window, after it, and with `overwrite` when the plan was made. */
  readonly states: readonly Uint8Array[];
}

const FORMAT = 1;
const NEWLINE = 10;

export function headToText(head: PlanHead): string {
  return `${JSON.stringify({ coterieUndoPlan: FORMAT, ...head, check: checkOfHead(head) })}\n`;
}

export function lineToText(codecs: Codecs, head: PlanHead, line: PlanLine): string {
  const { key, group, action, overwrite, before, after, now, result, rowKey, states } = line;
  const writer = new ByteWriter(256).block(rowKey);
  for (const state of states) writer.block(state);
  const data = codecs.toBase64(writer.finish());
  const check = checkOf(head, line, data);
  return `${JSON.stringify({ key, group, action, overwrite, before, after, now, result, data, check })}\n`;
}

/** A plan on disk. It stays the same file, whatever gets its name meanwhile. All methods throw `BackupError`. */
export class PlanFile {
  readonly head: PlanHead;
  readonly path: string;
  readonly #codecs: Codecs;
  readonly #file: ReadableFile;

  private constructor(codecs: Codecs, path: string, file: ReadableFile, head: PlanHead) {
    this.#codecs = codecs;
    this.path = path;
    this.#file = file;
    this.head = head;
  }

  /** `path` is for messages. The caller closes the file. */
  static async read(codecs: Codecs, path: string, file: ReadableFile): Promise<PlanFile> {
    const [first = ""] = codecs.toText(await file.read(0, 4_096)).split("\n");
    const { coterieUndoPlan: format, check, ...fields } = objectOf(first);
    const head = fields as unknown as PlanHead;
    if (format === FORMAT && check === checkOfHead(head))
      return new PlanFile(codecs, path, file, head);
    const newerFormat = typeof format === "number" && format > FORMAT ? format : undefined;
    throw new BackupError({ type: "planHead", path, newerFormat });
  }

  /** The keys, in batches. */
  async *lines(): AsyncGenerator<PlanLine[]> {
    let number = 0;
    for await (const texts of linesIn(this.#codecs, this.#file)) {
      yield texts.flatMap((text) =>
        ++number === 1 || text.trim() === "" ? [] : this.#lineOf(text, number),
      );
    }
  }

  #lineOf(text: string, number: number): PlanLine {
    const { data, check, ...fields } = objectOf(text);
    const line = fields as unknown as PlanLine;
    const isSwitch = line.overwrite === undefined || typeof line.overwrite === "boolean";
    if (typeof data !== "string" || !isSwitch || check !== checkOf(this.head, line, data)) {
      throw new BackupError({ type: "planLine", path: this.path, line: number });
    }
    const reader = new ByteReader(this.#codecs.fromBase64(data));
    const rowKey = reader.block();
    const states: Uint8Array[] = [];
    while (reader.remaining > 0) states.push(reader.block());
    const { key, group, action, overwrite, before, after, now, result } = line;
    return { key, group, action, overwrite, before, after, now, result, rowKey, states };
  }
}

function checkOfHead({ clusterId, bucket, generation, endMs }: PlanHead): string {
  return hashOf(encodeUtf8(JSON.stringify([clusterId, bucket, generation, endMs])));
}

/** Whoever edits a value in a plan expects it to be written. So every such change is noticed. */
function checkOf(head: PlanHead, line: PlanLine, data: string): string {
  const { key, group, action, overwrite, before, after, now, result } = line;
  const fields = [
    head.bucket,
    head.endMs,
    key,
    group,
    action,
    overwrite === undefined,
    before,
    after,
    now,
    result,
  ];
  return hashOf(encodeUtf8(JSON.stringify(fields) + data));
}

/** Empty if the text is no JSON object. */
function objectOf(text: string): Record<string, unknown> {
  try {
    return { ...JSON.parse(text.trim()) };
  } catch {
    return {};
  }
}

/** A line has all states of its key, so its length has no limit. */
async function* linesIn({ toText }: Codecs, file: ReadableFile): AsyncGenerator<string[]> {
  let rest: Uint8Array[] = [];
  for await (const chunk of chunksOf(file, 1 << 17)) {
    const end = chunk.lastIndexOf(NEWLINE);
    if (end >= 0) {
      yield toText(joinBytes([...rest, chunk.subarray(0, end)])).split("\n");
      rest = [];
    }
    rest.push(chunk.subarray(end + 1));
  }
  yield [toText(joinBytes(rest))];
}
