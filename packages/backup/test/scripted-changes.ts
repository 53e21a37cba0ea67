import { fromBinary, toBinary } from "@bufbuild/protobuf";
import { toHex } from "@coterie/core";
import { encodeRowKey, parseRowKey } from "@coterie/shard-engine";
import {
  BackupCursorSchema,
  type BackupRow,
  BackupRowSchema,
  BucketSchema,
  create,
  type ReadBackupChangesResponse,
  ReadBackupChangesResponseSchema,
} from "@coterie/wire";
import { ChangedKeys, type SavedKey } from "../src/files/sorted-keys.ts";
import type { Mark } from "../src/model/mark.ts";
import type { Backup } from "../src/read/backup.ts";

/** The value of each `bucket/key`. A `+` in a value divides it into the parts of a large row. */
export type State = Record<string, string>;

/** Makes the input of a `LogWriter` from puts, deletes and drops, and remembers the state at each mark. */
export class ScriptedChanges {
  incompleteBuckets: string[] = [];
  /** By the first time of the mark. */
  readonly states = new Map<number, State>();
  readonly #generations = new Map<string, number>();
  readonly #buckets = new Set<string>();
  readonly #values = new Map<string, string>();
  readonly #journal: string[] = [];

  put(bucket: string, key: string, value: string): void {
    this.#buckets.add(bucket);
    this.#values.set(`${bucket}/${key}`, value);
    this.#journal.push(`${bucket}/${key}`);
  }

  delete(bucket: string, key: string): void {
    if (this.#values.delete(`${bucket}/${key}`)) this.#journal.push(`${bucket}/${key}`);
  }

  drop(bucket: string): void {
    this.#buckets.delete(bucket);
    this.#generations.set(bucket, (this.#generations.get(bucket) ?? 0) + 1);
    for (const name of this.#values.keys())
      if (name.startsWith(`${bucket}/`)) this.#values.delete(name);
  }

  /** The changes since a cursor, with a mark of this time. Without a cursor, the first one. */
  since(cursor: Uint8Array, firstMs: number): ReadBackupChangesResponse {
    const buckets = [...this.#buckets].map((name) =>
      create(BucketSchema, { name, generation: this.#generations.get(name) ?? 0 }),
    );
    const position = create(BackupCursorSchema, {
      epoch: this.#journal.length,
      ordinary: { buckets },
    });
    const common = { buckets, cursor: toBinary(BackupCursorSchema, position) };
    if (cursor.length === 0) return create(ReadBackupChangesResponseSchema, common);
    const from = fromBinary(BackupCursorSchema, cursor).epoch;
    this.states.set(firstMs, Object.fromEntries(this.#values));
    const rows = [...new Set(this.#journal.slice(from))].flatMap((name) => this.#rowsOf(name));
    const mark = { firstMs, secondMs: firstMs, incompleteBuckets: this.incompleteBuckets };
    return create(ReadBackupChangesResponseSchema, { ...common, rows, mark });
  }

  keys(): SavedKey[] {
    const keys = new ChangedKeys();
    keys.add([...this.#values.keys()].flatMap((name) => this.#rowsOf(name)));
    return keys.sorted(0);
  }

  #rowsOf(name: string): BackupRow[] {
    const [bucket, key] = name.split("/");
    const rowKey = encodeRowKey(bucket!, Buffer.from(key!));
    const parts = (this.#values.get(name) ?? "").split("+");
    return parts.map((part, at) =>
      create(BackupRowSchema, { row: rowKey, versions: Buffer.from(part), continues: at > 0 }),
    );
  }
}

export function nameOfRow(rowKey: Uint8Array): string {
  const { bucket, key } = parseRowKey(rowKey);
  return `${bucket}/${Buffer.from(key)}`;
}

export function valueOfParts(parts: readonly BackupRow[]): string {
  return parts.map(({ versions }) => Buffer.from(versions).toString()).join("+");
}

/** What a backup restores at a mark. Throws unless its keys come in order, and each once. */
export async function stateAt(history: Backup, mark: Mark): Promise<State> {
  const state: State = {};
  let last = "";
  for await (const batch of history.keysAt(mark)) {
    for (const { rowKey, parts } of batch) {
      if (toHex(rowKey) <= last) throw new Error(`${nameOfRow(rowKey)} is out of order`);
      last = toHex(rowKey);
      state[nameOfRow(rowKey)] = valueOfParts(parts);
    }
  }
  return state;
}
