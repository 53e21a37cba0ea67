import { RingView } from "@coterie/hash-ring";
import { stableRing } from "@coterie/hash-ring/internal";
import { CollectionCallSchema, create, Refusal } from "@coterie/wire";
import { expect, test } from "vitest";
import { CollectionParticipant } from "./collection-participant.ts";

function notAsked(): never {
  throw new Error("a sweep does not need this");
}

test("a sweep of another epoch is refused, because this node has not counted its leftovers under that ring", async () => {
  const owners = [{ id: "n1", weight: 1, zone: "" }];
  const ring = new RingView(stableRing({ epoch: 4, partitions: 16, owners }));
  const steps: unknown[] = [];
  const participant = new CollectionParticipant({
    clockCheck: { clusterMs: 0 },
    cluster: { hasRing: true, ring },
    leftovers: () => 0,
    drainHints: async () => {},
    eraSync: { knowledge: notAsked },
    store: {
      eras: new Map(),
      adoptClosedRound: notAsked,
      ask: notAsked,
      refreshEras: notAsked,
      stats: notAsked,
      eraOf: () => ({ swept: 0, lastClosed: 0 }),
      // The shard of the partition serves under epoch 5 already.
      takeCollectionStep: async (step: unknown) => {
        steps.push(step);
        return { type: "accepted" };
      },
    },
  });
  const sweep = (epoch: number) => {
    const value = { round: new Uint8Array(8), swept: 1, lastClosed: 0, actorAtVote: "" };
    const step = { case: "sweep" as const, value };
    return participant.answer(create(CollectionCallSchema, { epoch, partition: 3, step }));
  };
  expect(await sweep(5)).toMatchObject({ refusal: Refusal.EPOCH, epoch: 4 });
  expect(steps).toEqual([]);
  expect(await sweep(4)).toMatchObject({ refusal: Refusal.UNSPECIFIED });
  expect(steps).toHaveLength(1);
});
