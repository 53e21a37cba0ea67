import { createHash } from "node:crypto";
import type { RawBucket, RawEntry, RawRead } from "@coterie/client";
import { toHex } from "@coterie/core";
import type { KeyLook, KeyPage, KeyRow, ValueLook } from "@coterie/lab/console";
import { CliError } from "../../cli-error.ts";
import { ClusterAdmin } from "../../shared/connection/cluster-admin.ts";
import type { ClusterOptions } from "../../shared/connection/cluster-options.ts";
import { withExistingBucket } from "../../shared/connection/with-store.ts";
import { adviceOnTypes, fieldValue } from "../../shared/input/field-value.ts";
import { transactionsInWords } from "../transaction-text.ts";
import { nameOf, previewOf, textOf } from "./stored-text.ts";

const PAGE_ROWS = 20;
/** A larger group is skipped after this many keys. */
const COUNTED_KEYS_MAX = 20;
/** A search by prefix goes through the whole bucket. It must not run on when its user has given up. */
const SEARCH_MS = 20_000;
const KEY_BYTES_MAX = 4_096;
const CONCURRENCY = 8;

interface BucketOrGroup {
  readonly bucket: string;
  readonly group: Uint8Array | undefined;
}

export interface BrowsedKey extends BucketOrGroup {
  readonly key: Uint8Array;
}

/** The last row of the previous page: a key, or a whole group. */
interface Position {
  readonly after?: Uint8Array | undefined;
  readonly afterGroup?: Uint8Array | undefined;
}

/** Reads keys and values for the console, with the permissions of its user. All calls throw `CliError`. */
export class DataBrowser {
  readonly #options: () => ClusterOptions;

  constructor(options: () => ClusterOptions) {
    this.#options = options;
  }

  list(place: BucketOrGroup, prefix: string, position: Position): Promise<KeyPage> {
    return this.#open(place, async (bucket) => {
      const signal = AbortSignal.timeout(SEARCH_MS);
      const rows: KeyRow[] = [];
      try {
        for await (const row of rowsOf(bucket, prefix, position, signal)) {
          if (rows.length === PAGE_ROWS) return { rows, hasMore: true };
          rows.push(row);
        }
        return { rows, hasMore: false };
      } catch (error) {
        if (!signal.aborted) throw error;
        if (rows.length > 0) return { rows, hasMore: true };
        throw new CliError(
          "unavailable",
          `no key was found within ${SEARCH_MS / 1_000} s. Open a key by its whole name, or search on with \`coterie keys\``,
        );
      }
    });
  }

  /** The first keys whose fields have the values that these words stand for. */
  query(bucket: string, index: string, words: readonly string[]): Promise<KeyPage> {
    return this.#open({ bucket, group: undefined }, async (opened) => {
      const { timeoutMs } = this.#options();
      const query = { equals: words.map(fieldValue), limit: PAGE_ROWS, timeoutMs };
      const { entries, next } = await opened.index(index).range(query);
      return {
        rows: entries.map(keyRow),
        hasMore: next !== undefined,
        advice: adviceOnTypes(words),
      };
    });
  }

  async read(place: BrowsedKey): Promise<ValueLook> {
    const { siblings, version } = await this.#get(place);
    return {
      version,
      siblings: siblings.map((sibling) => ({
        ...textOf(sibling),
        digest: digestOf(sibling.bytes),
        bytes: sibling.bytes.length,
        writtenAtMs: sibling.writtenAtMs,
        expiresAtMs: sibling.expiresAtMs,
      })),
    };
  }

  /** All bytes of the sibling that `read` has shown, in base64. */
  async download(place: BrowsedKey, digest: string): Promise<string> {
    const found = (await this.#get(place)).siblings.find(({ bytes }) => digestOf(bytes) === digest);
    if (found === undefined)
      throw new CliError("not_found", "the value has changed: read it again");
    return Buffer.from(found.bytes).toString("base64");
  }

  async explain({ bucket, group, key }: BrowsedKey): Promise<KeyLook> {
    const request = group === undefined ? { bucket, key } : { bucket, groupedKey: { group, key } };
    const cluster = new ClusterAdmin(this.#options());
    const explained = await cluster.ask("explainKey", request);
    return {
      bucket,
      key: nameOf(key).text,
      ...(group && { group: nameOf(group).text }),
      partition: explained.partition,
      primaries: explained.replicas.map(({ nodeId }) => nodeId),
      replicas: explained.replicas.map((view) => ({
        node: view.nodeId,
        error: view.error?.message ?? "",
        isRecovering: view.recovering,
        keptBecause: view.keptBecause,
        transactions: transactionsInWords(view),
        versions: view.versions.map(
          ({ operationId, version, tombstone, valueBytes, writtenAtMs }) => ({
            operation: toHex(operationId),
            version,
            isDeleted: tombstone,
            valueBytes,
            writtenAtMs,
          }),
        ),
      })),
    };
  }

  #get(place: BrowsedKey): Promise<RawRead> {
    return this.#open(place, (bucket) =>
      bucket.get(place.key, { timeoutMs: this.#options().timeoutMs }),
    );
  }

  /** Opens only a bucket that exists, because a read of another one may create it. */
  async #open<T>(
    { bucket: name, group }: BucketOrGroup,
    use: (bucket: RawBucket) => Promise<T>,
  ): Promise<T> {
    // To the SDK, a bucket that the user may not see looks absent. This call names the missing permission.
    await new ClusterAdmin(this.#options()).ask("showBucket", { name });
    return withExistingBucket(this.#options(), name, (bucket) =>
      use(group === undefined ? bucket : bucket.group(group)),
    );
  }
}

/** The keys without a group, and one row for each group. */
async function* rowsOf(
  bucket: RawBucket,
  prefix: string,
  { after, afterGroup }: Position,
  signal: AbortSignal,
): AsyncGenerator<KeyRow> {
  const entries = bucket.entries({
    prefix: prefix || undefined,
    // No key of the group is higher than this one.
    after: afterGroup ? new Uint8Array(KEY_BYTES_MAX - afterGroup.length).fill(0xff) : after,
    afterGroup,
    concurrency: CONCURRENCY,
    signal,
  });
  let group: Uint8Array | undefined;
  let keys = 0;
  for await (const entry of entries) {
    if (group && !(entry.groupBytes && Buffer.compare(group, entry.groupBytes) === 0)) {
      yield groupRow(group, keys);
      keys = 0;
    }
    group = entry.groupBytes;
    if (group === undefined) yield keyRow(entry);
    else if (++keys > COUNTED_KEYS_MAX) break;
  }
  if (group !== undefined) yield groupRow(group, keys);
  if (keys > COUNTED_KEYS_MAX) yield* rowsOf(bucket, prefix, { afterGroup: group }, signal);
}

function groupRow(group: Uint8Array, keys: number): KeyRow {
  return {
    type: "group",
    name: nameOf(group),
    keys: Math.min(keys, COUNTED_KEYS_MAX),
    hasMore: keys > COUNTED_KEYS_MAX,
  };
}

function keyRow({ keyBytes, groupBytes, siblings }: RawEntry): KeyRow {
  return {
    type: "key",
    name: nameOf(keyBytes),
    ...(groupBytes && { group: nameOf(groupBytes) }),
    preview: previewOf(siblings[0]!),
    siblings: siblings.length,
    bytes: siblings.reduce((sum, { bytes }) => sum + bytes.length, 0),
  };
}

function digestOf(bytes: Uint8Array): string {
  return createHash("sha256").update(bytes).digest("base64url");
}
