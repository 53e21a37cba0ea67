import { join } from "node:path";
import { compareBytes, toHex } from "@coterie/core";
import { parseRowKey, rowKey } from "@coterie/shard-engine";
import { type BackupRow, BackupRowSchema, BucketSchema, create, UserSchema } from "@coterie/wire";
import {
  type ReadBackupChangesResponse,
  ReadBackupChangesResponseSchema,
} from "@coterie/wire/internal";
import { CliError } from "../src/cli-error.ts";
import { lockBackup, openBackup, writeFacts } from "../src/cluster-backup/backup-directory.ts";
import type { BackupHistory } from "../src/cluster-backup/backup-history.ts";
import type { FollowedCluster } from "../src/cluster-backup/followed-cluster.ts";
import type { Mark } from "../src/cluster-backup/log-file.ts";
import { RowFileWriter } from "../src/cluster-backup/row-file.ts";
import type { SavedCluster } from "../src/cluster-backup/save-cluster.ts";

/** The value of each `bucket/key`. A `+` in a value divides it into the parts of a large row. */
export type State = Record<string, string>;

/** A cluster in memory that answers as `ReadBackupChanges` promises, and remembers its state at each mark. */
export class ModelCluster implements FollowedCluster {
  clusterId = "ab".repeat(16);
  userNames: string[] = [];
  incompleteBuckets: string[] = [];
  /** By the first time of the mark. */
  readonly states = new Map<number, State>();
  /** Called before each call. It may throw, or write. */
  onCall: (call: string) => void = () => {};
  readonly #generations = new Map<string, number>();
  readonly #buckets = new Set<string>();
  readonly #values = new Map<string, string>();
  readonly #journal: string[] = [];
  /** Cursors before this place in the journal have expired. */
  #oldest = 0;
  #markMs = 0;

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

  expireCursors(): void {
    this.#oldest = this.#journal.push("nothing/nothing");
  }

  async identify(): ReturnType<FollowedCluster["identify"]> {
    this.onCall("identify");
    return { clusterId: this.clusterId, partitions: 1 };
  }

  async changes(
    _: string,
    cursor: Uint8Array,
    stored: boolean,
  ): Promise<ReadBackupChangesResponse> {
    this.onCall("changes");
    const buckets = [...this.#buckets].map((name) =>
      create(BucketSchema, { name, generation: this.#generations.get(name) ?? 0 }),
    );
    const common = { buckets, cursor: Buffer.from(`${this.#journal.length}`) };
    if (cursor.length === 0) return create(ReadBackupChangesResponseSchema, common);
    const from = Number(Buffer.from(cursor).toString());
    if (from < this.#oldest) throw new CliError("cursor_expired", "the cursor has expired");
    if (stored) this.#oldest = from;
    const firstMs = Math.max(Date.now(), this.#markMs + 1);
    this.#markMs = firstMs;
    this.states.set(firstMs, Object.fromEntries(this.#values));
    const rows = [...new Set(this.#journal.slice(from))].flatMap((name) => this.#rowsOf(name));
    const mark = { firstMs, secondMs: firstMs, incompleteBuckets: this.incompleteBuckets };
    return create(ReadBackupChangesResponseSchema, { ...common, rows, mark });
  }

  async users(): ReturnType<FollowedCluster["users"]> {
    this.onCall("users");
    return { users: this.userNames.map((name) => create(UserSchema, { name })), revoked: [] };
  }

  /** Writes the rows that exist now as a plain backup. */
  async save(directory: string): Promise<SavedCluster> {
    this.onCall("save");
    (await lockBackup(directory)).release();
    const opened = await openBackup(directory, { clusterId: this.clusterId, partitions: 1 }, true);
    const writer = await RowFileWriter.create(join(directory, "rows-00"));
    await writer.write(this.rows());
    const facts = {
      ...opened.facts,
      files: [await writer.finish("rows-00")],
      endedAt: new Date().toISOString(),
    };
    await writeFacts(directory, facts);
    this.onCall("saved");
    return { facts, unread: new Map(), missing: { partitions: [], buckets: [] } };
  }

  rows(): BackupRow[] {
    return [...this.#values.keys()]
      .flatMap((name) => this.#rowsOf(name))
      .sort((a, b) => compareBytes(a.row, b.row));
  }

  async renew(): Promise<void> {}
  async end(): Promise<void> {}
  close(): void {}

  #rowsOf(name: string): BackupRow[] {
    const [bucket, key] = name.split("/");
    const row = rowKey(bucket!, Buffer.from(key!));
    const parts = (this.#values.get(name) ?? "").split("+");
    return parts.map((part, at) =>
      create(BackupRowSchema, { row, versions: Buffer.from(part), continues: at > 0 }),
    );
  }
}

export function nameOfRow(row: Uint8Array): string {
  const { bucket, key } = parseRowKey(row);
  return `${bucket}/${Buffer.from(key)}`;
}

export function valueOfParts(parts: readonly BackupRow[]): string {
  return parts.map(({ versions }) => Buffer.from(versions).toString()).join("+");
}

/** What a backup restores at a mark. Throws unless its keys come in order, and each once. */
export async function stateAt(history: BackupHistory, mark: Mark): Promise<State> {
  const state: State = {};
  let last = "";
  for await (const batch of history.keysAt(mark)) {
    for (const { row, parts } of batch) {
      if (toHex(row) <= last) throw new Error(`${nameOfRow(row)} is out of order`);
      last = toHex(row);
      state[nameOfRow(row)] = valueOfParts(parts);
    }
  }
  return state;
}
