import { below, type NodeId, pick, shuffle } from "@coterie/core";
import type { Ambush } from "./ambush.ts";
import { type AmbushScene, CHANGE_MS } from "./ambush-scene.ts";

const THINK_MS = 600;

/**
 * An owner that is to leave learns of the ring change late, because its disk is slow. So it leads writes under the old
 * ring, and two other nodes do not receive them.
 */
const slowLeaver: Ambush = {
  name: "who leaves is slow to store that the ring changes",
  needs: ["ringChanges"],
  thinkMs: THINK_MS,
  async play(scene) {
    const { node } = await scene.phase("joining");
    const { owners, next } = scene.cluster.ring.record;
    const goes = owners.filter(({ id }) => id !== node && next.every((owner) => owner.id !== id));
    const slow = goes[0]?.id ?? pick(scene.random, scene.owners);
    scene.note(`${slow} is slow`);
    scene.slowDisk(slow, 500);
    const deaf = shuffle(
      scene.random,
      scene.ids.filter((id) => id !== slow),
    );
    for (const id of deaf.slice(0, 2)) scene.hold(slow, id);
    await Promise.race([scene.phase("switched"), scene.sleep(6_000)]);
    await scene.sleep(1_500);
  },
};

/**
 * An owner cannot store the steps of a ring change. It serves under the old ring until the change is over. If an old
 * owner gains a partition in a join, that owner can store the steps but no rows, so the join must end without its copy.
 */
const laggard: Ambush = {
  name: "an old owner's disk is full for a whole ring change",
  needs: ["ringChanges"],
  thinkMs: THINK_MS,
  async play(scene) {
    const { node } = await scene.phase("joining");
    const old = scene.owners.filter((id) => id !== node);
    const full = pick(scene.random, old);
    const gainer = oldGainerOfJoin(scene);
    if (gainer === undefined) scene.fillDisk(full);
    else scene.fillDiskToReserve(gainer);
    await Promise.race([scene.phase("stable"), scene.sleep(CHANGE_MS)]);
    await scene.sleep(1_000, 3_000);
  },
};

/** Two owners that know only the previous step are alone with their clients. Two are as many as a read needs. */
const cutOff: Ambush = {
  name: "two owners are cut off as a step of a ring change begins",
  needs: ["ringChanges"],
  thinkMs: THINK_MS,
  async play(scene) {
    const { node } = await scene.phase(
      pick(scene.random, ["joining", "switched", "switched"] as const),
    );
    scene.part(pairThatMoves(scene).filter((id) => id !== node));
    await scene.sleep(4_000, 6_000);
  },
};

/** The nodes that join are cut off together before anybody has told them what was collected. */
const newcomersAlone: Ambush = {
  name: "those who join are cut off together",
  needs: ["ringChanges"],
  thinkMs: THINK_MS,
  async play(scene) {
    await scene.phase("joining");
    await scene.sleep(0, 30);
    const { owners, next } = scene.cluster.ring.record;
    const come = next.filter(({ id }) => owners.every((owner) => owner.id !== id));
    if (come.length < 2) return;
    scene.part(come.map(({ id }) => id));
    await scene.sleep(2_000, 4_000);
  },
};

/** Two owners take writes under the old ring, while the others change the ring without them. */
const writingMinority: Ambush = {
  name: "two owners are cut off for long, while the ring changes",
  needs: ["ringChanges"],
  thinkMs: THINK_MS,
  async play(scene) {
    scene.part(pairThatMoves(scene));
    await scene.sleep(8_000, 6_000);
  },
};

const crashAtPhase: Ambush = {
  name: "a node crashes as a step of a ring change is in force",
  needs: ["ringChanges"],
  thinkMs: THINK_MS,
  async play(scene) {
    await scene.phase(pick(scene.random, ["joining", "switched"] as const));
    await scene.sleep(0, 12);
    const some = 1 + below(scene.random, 3);
    const dying = shuffle(scene.random, scene.ids).slice(0, some);
    await Promise.all(dying.map((id) => scene.crash(id, 20 + below(scene.random, 400))));
  },
};

function oldGainerOfJoin({ cluster: { ring }, bucket, owners }: AmbushScene): NodeId | undefined {
  if (ring.record.change?.kind !== "join") return undefined;
  return Array.from({ length: ring.record.partitions }, (_, each) => ring.gainers(each, bucket.n))
    .flat()
    .find((id) => owners.includes(id));
}

/** Two old owners of one partition. If the ring change moves partitions, it is one of those. */
function pairThatMoves(scene: AmbushScene): NodeId[] {
  const { ring } = scene.cluster;
  const { n } = scene.bucket;
  const all = shuffle(
    scene.random,
    Array.from({ length: ring.record.partitions }, (_, partition) => partition),
  );
  const partition = all.find((each) => ring.gainers(each, n).length > 0) ?? all[0]!;
  return shuffle(scene.random, [...ring.ownersRing(n).primaries(partition)]).slice(0, 2);
}

export const RING_AMBUSHES: readonly Ambush[] = [
  slowLeaver,
  laggard,
  cutOff,
  newcomersAlone,
  writingMinority,
  crashAtPhase,
];
