import { below, type NodeId, pick, shuffle } from "@coterie/core";
import type { Ambush } from "./ambush.ts";
import { type AmbushScene, CHANGE_MS } from "./ambush-scene.ts";

const COLLECTION_MS = 2_500;

/**
 * An old owner is cut off during collections and while it leaves the ring. It comes back just when another node begins
 * to gain what it held. It may also be the only one that answered the sweep of an abandoned collection round.
 */
export const sleeper: Ambush = {
  name: "who slept through collections and a ring change comes back as the ring changes again",
  needs: ["deletes", "ringChanges"],
  thinkMs: 900,
  collectionMs: COLLECTION_MS,
  async play(scene) {
    const { key } = await scene.mint(({ tombstone }) => !tombstone);
    const asleep = scene.aroundKey(key).primaries[0]!;
    if (scene.owners.length < 4) return;
    if (below(scene.random, 2) === 0) {
      for (const id of scene.ids.filter((each) => each !== asleep)) scene.fillDisk(id);
      await scene.sleep(COLLECTION_MS, 500);
      scene.heal();
    }
    scene.part([asleep]);
    if (!(await leaves(scene, asleep))) return;
    await scene.sleep(COLLECTION_MS, COLLECTION_MS);
    const { owners } = scene;
    const newcomer = shuffle(scene.random, scene.ids).find(
      (id) => id !== asleep && !owners.includes(id),
    );
    const joins = newcomer !== undefined && (owners.length < 4 || below(scene.random, 2) === 0);
    const begun = scene.phase("joining");
    void scene.cluster.changeRing(
      pick(scene.random, owners),
      joins
        ? { kind: "join", nodes: [{ id: newcomer, weight: 1, zone: "" }] }
        : { kind: "leave", nodes: [pick(scene.random, owners)] },
      false,
    );
    await Promise.race([begun, scene.sleep(1_500)]);
    scene.heal();
    await scene.sleep(3_000, 3_000);
  },
};

/**
 * Orders the node to leave until it has left and the ring is stable. The order is repeated, because other ring changes
 * can be in its way. False if that takes too long.
 */
async function leaves(scene: AmbushScene, gone: NodeId): Promise<boolean> {
  const over = scene.sleep(CHANGE_MS).then(() => "late" as const);
  const request = { kind: "leave" as const, nodes: [gone] };
  for (;;) {
    const others = scene.owners.filter((id) => id !== gone);
    void scene.cluster.changeRing(pick(scene.random, others), request, false);
    const next = await Promise.race([scene.phase("stable"), over]);
    if (next === "late") return false;
    if (!scene.owners.includes(gone)) return true;
  }
}
