// What listings of a bucket and queries of an index have in common.
import { Backoff, inLanes } from "@coterie/core";
import type { ListResponse } from "@coterie/wire";
import { READ } from "../attempts/call-queue.ts";
import { CoterieError } from "../coterie-error.ts";
import { receiptOf } from "../messages/key-messages.ts";
import type { KvClient } from "../messages/kv-client.ts";
import { GETS_AT_ONCE, siblingsOfEntry } from "../messages/range-messages.ts";
import type { ReadOptions } from "../options/call-options.ts";
import { KeyInGroup } from "../values/key.ts";
import type { RawRead } from "../values/raw-value.ts";

/** A key of a node's answer. */
export interface Match {
  readonly key: Uint8Array | KeyInGroup;
  readonly read: RawRead;
}

interface MatchReader {
  readonly kvClient: KvClient;
  readonly bucket: string;
  /** The options of each get. */
  readonly options: () => ReadOptions & { readonly concurrency?: number | undefined };
  /** Whether a key still belongs to the page. It may have changed since the node has read it. */
  readonly fits: (read: RawRead) => boolean;
}

/** How often a call asks again for an index that is being built. The pause doubles. */
const BUILD_PAUSE_MS = { first: 20, max: 500 };

/** As in a range, a key still needs a get if it is too large, or if this client has repeated a write of it. */
export async function readMatches(
  answer: Pick<ListResponse, "matches" | "receipt">,
  { kvClient, bucket, options, fits }: MatchReader,
): Promise<Match[]> {
  const receipt = receiptOf(answer.receipt);
  const keys = answer.matches.map(({ group, entry }): Pick<Match, "key"> & { read?: RawRead } => {
    const { tooLarge, version } = entry!;
    const key = group.length === 0 ? entry!.key : new KeyInGroup(group, entry!.key);
    const context = tooLarge ? undefined : kvClient.contextInPage(bucket, key, entry!.context);
    if (context === undefined) return { key };
    const read = { siblings: siblingsOfEntry(entry!), context, receipt };
    return { key, read: version === undefined ? read : { version, ...read } };
  });
  const unread = keys.filter(({ read }) => read === undefined);
  if (unread.length === 0) return keys as Match[];
  const queue = kvClient.newQueue(bucket, options());
  await inLanes(unread, options().concurrency ?? GETS_AT_ONCE, async (each) => {
    const read = await queue.run(() => kvClient.get(bucket, each.key, options()), READ);
    if (fits(read)) each.read = read;
  });
  return keys.filter((each): each is Match => each.read !== undefined);
}

/** Asks again while the nodes build the index that the call needs, as long as `goesOn` says so. */
export async function whenBuilt<Answer>(
  { sender }: KvClient,
  ask: () => Promise<Answer>,
  signal: AbortSignal | undefined,
  goesOn: (builtShare: number, pauseMs: number) => boolean,
): Promise<Answer> {
  let builtShare: number | undefined;
  const backoff = new Backoff(BUILD_PAUSE_MS);
  for (;;) {
    const pauseMs = backoff.nextMs();
    try {
      return await ask();
    } catch (error) {
      if (!(error instanceof CoterieError && error.retryable)) throw error;
      builtShare = error.refusal?.builtShare ?? builtShare;
      if (builtShare === undefined || !goesOn(builtShare, pauseMs)) throw error;
    }
    await sender.pause(pauseMs, signal);
  }
}
