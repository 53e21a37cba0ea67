import { create, type IndexState, IndexStateSchema } from "@coterie/wire";
import { indexesOf, type NamedIndex } from "../../cluster/buckets/index-definitions.ts";
import type { IndexStepParts } from "../../requests/queries/index-step.ts";
import { bucketNamed, type QueriedBucketParts } from "../../requests/queries/queried-bucket.ts";
import { surveyIndex } from "../../requests/queries/survey-index.ts";

export type IndexStatesParts = IndexStepParts & QueriedBucketParts;

/** How far the owners of all regions have built each index of a bucket. */
export async function indexStates(parts: IndexStatesParts, name: string): Promise<IndexState[]> {
  const bucket = bucketNamed(parts, name);
  if (bucket === undefined) return [];
  const stateOf = async (index: NamedIndex): Promise<IndexState> => {
    const { replies, isReady, copies } = await surveyIndex(parts, bucket, index);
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
