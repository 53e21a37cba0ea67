import { create } from "@coterie/wire";
import { type IndexState, IndexStateSchema } from "@coterie/wire/internal";
import { indexesOf, type NamedIndex } from "../buckets/index-definitions.ts";
import { IndexStep, type IndexStepParts } from "../requests/queries/index-step.ts";
import {
  bucketNamed,
  isOrdinary,
  type QueriedBucketParts,
  ringOfReads,
  storedIndexOf,
} from "../requests/queries/queried-bucket.ts";

export type IndexStatesParts = IndexStepParts & QueriedBucketParts;

const ASK_TIMEOUT_MS = 1_000;

/** How far the owners of all regions have built each index of a bucket. */
export async function indexStates(parts: IndexStatesParts, name: string): Promise<IndexState[]> {
  const bucket = bucketNamed(parts, name);
  if (bucket === undefined) return [];
  const stateOf = async (index: NamedIndex): Promise<IndexState> => {
    const read = {
      name: index.name,
      index: storedIndexOf(bucket, index),
      n: bucket.n,
      r: isOrdinary(bucket) ? bucket.r : undefined,
      reverse: false,
      deadlineMs: parts.clock.monotonicMs() + ASK_TIMEOUT_MS,
    };
    const step = new IndexStep(parts, read, ringOfReads(parts, bucket, true));
    const { replies, isReady, copies } = await step.survey();
    const state = create(IndexStateSchema, { name: index.name, ready: isReady });
    for (const node of [...replies.keys()].sort()) {
      const reply = replies.get(node)!;
      if (typeof reply === "string") state.unheard.push(node);
      else if (reply.builtShare < 1) state.building.push(node);
      if (typeof reply === "string") continue;
      state.builtShare += reply.builtShare;
      state.entries += reply.entries;
      state.longLists += reply.longLists;
    }
    const inOneCopy = (sum: number): number => sum && Math.max(1, Math.round(sum / copies));
    state.entries = inOneCopy(state.entries);
    state.longLists = inOneCopy(state.longLists);
    state.builtShare /= Math.max(1, replies.size - state.unheard.length);
    return state;
  };
  return Promise.all(indexesOf(bucket).map(stateOf));
}
