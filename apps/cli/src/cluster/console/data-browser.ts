import { createHash } from "node:crypto";
import type { LiveGroup, RawBucket, RawEntry, RawRead, RawValue } from "@coterie/client";
import { toHex } from "@coterie/core";
import type { KeyLook, KeyPage, KeyRow, ReplicaLook, ValueLook } from "@coterie/lab/console";
import { BucketMode, Encoding, type ReplicaView } from "@coterie/wire";
import { CliError } from "../../cli-error.ts";
import { ClusterAdmin } from "../../shared/connection/cluster-admin.ts";
import type { ClusterOptions } from "../../shared/connection/cluster-options.ts";
import { groupsOf } from "../../shared/connection/range-options.ts";
import { withExistingBucket } from "../../shared/connection/with-store.ts";
import { adviceOnTypes, fieldValue } from "../../shared/input/field-value.ts";
import { transactionsInWords } from "../transaction-text.ts";
import { nameOf, previewOf, textOf } from "./stored-text.ts";

const PAGE_ROWS = 20;
/** A count grows with its keys, and a search by prefix with the groups. Neither may run on when its user has gone. */
const SEARCH_MS = 20_000;
/** The most that a node tells of one replica. Its siblings share these bytes. */
const VALUE_BYTES = 65_536;
const ENCODINGS: Partial<Record<Encoding, RawValue["encoding"]>> = {
  [Encoding.JSON]: "json",
  [Encoding.UTF8]: "utf8",
};

interface BucketOrGroup {
  readonly bucket: string;
  readonly group: Uint8Array | undefined;
}

export interface BrowsedKey extends BucketOrGroup {
  readonly key: Uint8Array;
}

/** What a page shows. With `groupPrefix`, these are the names of groups, and otherwise keys. */
export interface Listing extends BucketOrGroup {
  readonly prefix: string | undefined;
  readonly groupPrefix: string | undefined;
  /** The last row of the previous page. */
  readonly after: Uint8Array | undefined;
  readonly afterGroup: Uint8Array | undefined;
}

/** Reads keys and values for the console, with the permissions of its user. All calls throw `CliError`. */
export class DataBrowser {
  readonly #options: () => ClusterOptions;

  constructor(options: () => ClusterOptions) {
    this.#options = options;
  }

  list(listing: Listing): Promise<KeyPage> {
    const { prefix, groupPrefix, after, afterGroup } = listing;
    return this.#search(listing, "keys", async (bucket, signal) => {
      const page = { after, limit: PAGE_ROWS + 1, signal };
      const rows = await (groupPrefix === undefined
        ? Array.fromAsync(bucket.entries({ ...page, prefix, afterGroup }), keyRow)
        : Array.fromAsync(
            bucket.groups({ ...page, ...(groupPrefix && { prefix: groupPrefix }) }),
            groupRow,
          ));
      return { rows: rows.slice(0, PAGE_ROWS), hasMore: rows.length > PAGE_ROWS };
    });
  }

  /** The keys of all pages of a listing, or those in its groups. */
  count(listing: Listing): Promise<number> {
    return this.#search(listing, "count", (bucket, signal) =>
      bucket.count({ prefix: listing.prefix, ...groupsOf(listing), signal }),
    );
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

  /** All bytes of the sibling that `inspect` has shown, in base64. */
  async download(place: BrowsedKey, digest: string): Promise<string> {
    const { siblings } = await this.#get(place);
    const told = Number.parseInt(digest, 10);
    const found = siblings.find(
      ({ bytes, writtenAtMs }) =>
        digestOf(bytes.subarray(0, told), bytes.length, writtenAtMs) === digest,
    );
    if (found === undefined) throw new CliError("not_found", "the value has just changed");
    return Buffer.from(found.bytes).toString("base64");
  }

  /**
   * What each replica has of a key, and its value. A page asks again and again, so the value comes from a replica that
   * has all writes. A read would count as a request of a client, and repair the replicas before the visitor has seen
   * them. The key is read only where that is needed and ends the need: if all replicas answer, and none has all writes
   * or a transaction has left its intent.
   */
  async inspect(place: BrowsedKey): Promise<KeyLook> {
    const { bucket: name, group, key } = place;
    const {
      partition,
      bucket,
      replicas: views,
    } = await new ClusterAdmin(this.#options()).ask("explainKey", {
      bucket: name,
      ...(group === undefined ? { key } : { groupedKey: { group, key } }),
      valueBytesMax: VALUE_BYTES,
    });
    const { n, wMin, mode } = bucket!;
    const replicas = views.map(replicaLook);
    const told = replicas.filter(({ values }) => values !== undefined);
    const whole = told.filter(({ isRecovering }) => !isRecovering);
    const newest = [...whole, ...told].find(({ isBehind }) => !isBehind);
    const hasIntent = views.some(({ intent }) => intent !== undefined);
    if ((newest === undefined || hasIntent) && whole.length === replicas.length) {
      const r = mode === BucketMode.LINEARIZABLE ? undefined : Math.min(n, whole.length);
      const value = await this.#get(place, r).then(valueLook, ({ message }: Error) => message);
      return { partition, replicas, value };
    }
    if (newest === undefined) {
      const why =
        told.length === 0 ? "no replica tells it" : "no replica that answers has all writes";
      return { partition, replicas, value: why };
    }
    const value: ValueLook = {
      siblings: newest.values!,
      version: newest.values!.length > 0 ? newest.versions[0]?.version : undefined,
      ...(replicas.some(({ isBehind }) => isBehind) && { replica: newest.node }),
      isUnsure: hasIntent || whole.length + wMin <= replicas.length,
    };
    return { partition, replicas, value };
  }

  #get(place: BrowsedKey, r?: number): Promise<RawRead> {
    const { timeoutMs } = this.#options();
    return this.#open(place, (bucket) => bucket.get(place.key, { timeoutMs, ...(r && { r }) }));
  }

  /** `command` does the same work without a time limit. */
  #search<T>(
    place: BucketOrGroup,
    command: string,
    search: (bucket: RawBucket, signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    return this.#open(place, (bucket) => {
      const signal = AbortSignal.timeout(SEARCH_MS);
      return search(bucket, signal).catch((error: unknown) => {
        if (!signal.aborted) throw error;
        const cure = `\`coterie ${command}\` has no time limit`;
        throw new CliError("unavailable", `this takes more than ${SEARCH_MS / 1_000} s: ${cure}`);
      });
    });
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

function valueLook({ siblings, version, receipt }: RawRead): ValueLook {
  return {
    version,
    isUnsure: !receipt.intersects,
    siblings: siblings.map((sibling) => ({
      ...textOf(sibling),
      digest: digestOf(sibling.bytes, sibling.bytes.length, sibling.writtenAtMs),
      bytes: sibling.bytes.length,
      writtenAtMs: sibling.writtenAtMs,
      expiresAtMs: sibling.expiresAtMs,
    })),
  };
}

function replicaLook(view: ReplicaView): ReplicaLook {
  const values = view.values.map(({ beginning, bytes }) => {
    const { value, encoding, writtenAtMs, expiresAtMs } = beginning!;
    const text = textOf({ bytes: value, encoding: ENCODINGS[encoding] ?? "bytes" }, bytes);
    const digest = digestOf(value, bytes, writtenAtMs);
    return { ...text, digest, bytes, writtenAtMs, expiresAtMs: expiresAtMs || undefined };
  });
  return {
    node: view.nodeId,
    error: view.error?.message ?? "",
    isRecovering: view.recovering,
    isBehind: view.behind ?? false,
    values: view.behind === undefined ? undefined : values,
    transactions: transactionsInWords(view),
    versions: view.versions.map(({ operationId, version, tombstone }) => ({
      operation: toHex(operationId),
      version,
      isDeleted: tombstone,
    })),
  };
}

function groupRow({ groupBytes }: LiveGroup): KeyRow {
  return { type: "group", name: nameOf(groupBytes) };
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

/** Names a sibling of which a replica may have told only the beginning. It begins with the length of that. */
function digestOf(beginning: Uint8Array, length: number, writtenAtMs: number): string {
  const hash = createHash("sha256").update(`${length} ${writtenAtMs} `).update(beginning);
  return `${beginning.length}.${hash.digest("base64url")}`;
}
