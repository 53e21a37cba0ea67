import type { NodeId } from "@coterie/core";
import { VirtualTime } from "@coterie/core/testing";
import { RingView } from "@coterie/hash-ring";
import { stableRing } from "@coterie/hash-ring/internal";
import { type Era, FIRST_ERA } from "@coterie/versions";
import { CollectionResultSchema, create, PeerReplySchema } from "@coterie/wire";
import { expect, test } from "vitest";
import { defaultBucket } from "../../cluster/buckets/bucket-definition.ts";
import { StoreFailure } from "../../local/storage/store-failure.ts";
import { EraSync, type EraSyncParts } from "./era-sync.ts";

interface Told {
  readonly knowsEras?: boolean;
  readonly knewEras?: boolean;
  readonly epoch?: number;
  readonly eras?: readonly { partition: number; swept: number; lastClosed: number }[];
}

/** Node n1 among five owners in epoch 7. The others give these answers, and those without one are silent. */
function newcomer(told: Record<NodeId, Told>, isJoined = true) {
  const eras = new Map<number, Era>();
  const owners = ["n1", "n2", "n3", "n4", "n5"].map((id) => ({ id, weight: 1, zone: "" }));
  const ring = new RingView(stableRing({ epoch: 7, partitions: 16, owners }));
  let hasEver = false;
  const store: EraSyncParts["store"] = {
    stats: async () => [],
    eraOf: (partition) => eras.get(partition) ?? FIRST_ERA,
    adoptEra: async ({ partition, lastClosed }) => {
      eras.set(partition, { swept: lastClosed, lastClosed });
      return { type: "accepted" };
    },
  };
  const call: EraSyncParts["peers"]["call"] = async (id) => {
    const said = told[id];
    if (said === undefined) return { type: "lost", reason: "silent" };
    const value = create(CollectionResultSchema, {
      ...said,
      epoch: said.epoch ?? 7,
      eras: [...(said.eras ?? [])],
    });
    const reply = create(PeerReplySchema, { body: { case: "collection", value } });
    return { type: "reply", reply, latencyMs: 1 };
  };
  const facts = {
    hasEverKnownEras: async () => hasEver,
    markErasKnown: async () => {
      hasEver = true;
    },
    unmarkErasKnown: async () => {
      hasEver = false;
    },
  };
  const eraSync = new EraSync({
    self: "n1",
    timers: new VirtualTime(),
    store,
    facts,
    cluster: { ring, hasRing: isJoined },
    buckets: { list: () => [defaultBucket("carts", 3)] },
    peers: { call },
    onEvent: () => {},
  });
  return { eraSync, eras, facts };
}

test("a node that has no ring yet says so when it is to keep a hint", () => {
  expect(newcomer({}, false).eraSync.whyNotFallback).toMatch(/has not joined/);
});

test("a node keeps no hints before it has heard from a node that knows the closed rounds", async () => {
  const silent = newcomer({});
  await silent.eraSync.catchUp();
  expect(silent.eraSync.whyNotFallback).toMatch(/has not heard yet/);

  const asNew = newcomer({ n2: {}, n3: {}, n4: {}, n5: {} });
  await asNew.eraSync.catchUp();
  expect(asNew.eraSync.whyNotFallback).toMatch(/has not heard yet/);

  const told = newcomer({
    n2: { knowsEras: true, eras: [{ partition: 3, swept: 5, lastClosed: 4 }] },
  });
  await told.eraSync.catchUp();
  expect(told.eraSync.whyNotFallback).toBeUndefined();
  expect(told.eras.get(3)).toEqual({ swept: 4, lastClosed: 4 });
  expect(await told.eraSync.knowledge()).toEqual({ knowsEras: true, hasEverKnownEras: true });
});

test("a node that was there from the beginning knows the closed rounds", async () => {
  const { eraSync } = newcomer({});
  eraSync.start(true);
  expect(eraSync.whyNotFallback).toBeUndefined();
  eraSync.stop();
});

test("a node with the mark needs only one other node with the mark, and says which nodes it waits for", async () => {
  const told = { n2: { knewEras: true }, n3: {} };
  const fresh = newcomer(told);
  await fresh.eraSync.catchUp();
  expect(fresh.eraSync.whyNotFallback).toMatch(/it waits for 1 of n3, n4, n5$/);
  expect(await fresh.eraSync.knowledge()).toEqual({ knowsEras: false, hasEverKnownEras: false });
  const marked = newcomer(told);
  await marked.facts.markErasKnown();
  await marked.eraSync.catchUp();
  expect(await marked.eraSync.knowledge()).toEqual({ knowsEras: true, hasEverKnownEras: true });
});

test("a disk that refuses the mark is no obstacle", async () => {
  const { eraSync, facts } = newcomer({ n2: { knowsEras: true } });
  facts.markErasKnown = () => Promise.reject(new StoreFailure("full"));
  await eraSync.catchUp();
  expect(eraSync.whyNotFallback).toBeUndefined();
});

test("the answer of a node with an older ring does not count, because it may still take part in a round there", async () => {
  const { eraSync } = newcomer({ n2: { knowsEras: true, epoch: 6 } });
  await eraSync.catchUp();
  expect(eraSync.whyNotFallback).toMatch(/has not heard yet/);
});

test("when a whole cluster starts, answers of half of the others are enough if they have the mark", async () => {
  const one = newcomer({ n2: { knewEras: true } });
  await one.eraSync.catchUp();
  expect(one.eraSync.whyNotFallback).toMatch(/has not heard yet/);
  const two = newcomer({ n2: { knewEras: true }, n3: { knewEras: true } });
  await two.eraSync.catchUp();
  expect(two.eraSync.whyNotFallback).toBeUndefined();
});

test("a node that was no owner for a while must hear from others again before it keeps hints", async () => {
  const { eraSync } = newcomer({ n2: { knowsEras: true } });
  eraSync.start(true);
  const ring = stableRing({ epoch: 8, partitions: 16, owners: [] });
  eraSync.onRing({ ...ring, owners: [{ id: "n1", weight: 1, zone: "" }] });
  expect(eraSync.whyNotFallback).toBeUndefined();
  eraSync.onRing(ring);
  expect(eraSync.whyNotFallback).toMatch(/has not heard yet/);
  await eraSync.catchUp();
  expect(eraSync.whyNotFallback).toBeUndefined();
  eraSync.stop();
});
