import { below, fraction, shuffle } from "@coterie/core";
import type { Ambush } from "./ambush.ts";

/**
 * A coordinator that often cannot commit leads writes that only fallbacks keep. Then these fallbacks are cut off, while
 * the primaries are together again.
 */
const lonelyFallbacks: Ambush = {
  name: "fallbacks alone hold a write, and are away",
  needs: ["deletes"],
  thinkMs: 600,
  async play(scene) {
    const { key } = await scene.mint();
    const { primaries, others } = scene.aroundKey(key);
    const coordinator = primaries[0]!;
    scene.part([coordinator, ...others]);
    let isOver = false;
    const over = scene.sleep(2_500, 2_500).then(() => {
      isOver = true;
    });
    while (!isOver && scene.isActive) {
      await Promise.race([scene.mint(({ node }) => node === coordinator), over]);
      if (fraction(scene.random) < 0.3) scene.failNextCommit(coordinator);
    }
    scene.part(others);
    await scene.sleep(1_500, 2_500);
  },
};

/**
 * A node that has lost its disk can read from only one replica, which has missed writes. Those writes were on the lost
 * disk and on the third replica, which is cut off.
 */
const oneSource: Ambush = {
  name: "who lost its disk meets one source that has missed writes",
  needs: [],
  thinkMs: 300,
  async play(scene) {
    const { key } = await scene.mint();
    const { primaries, others } = scene.aroundKey(key);
    const bootstrapNode = scene.ids[0]!;
    const [lost, third] = primaries.filter((id) => id !== bootstrapNode);
    if (lost === undefined || third === undefined) return;
    const lacking = primaries.filter((id) => id !== lost && id !== third);
    scene.part([lost, third]);
    await scene.sleep(600, 1_500);
    scene.part([third]);
    if (!(await scene.wipe(lost))) return;
    scene.note(`${lost} recovers; ${[...lacking, ...others].join("+")} can be reached`);
    await scene.sleep(3_000, 4_000);
  },
};

/**
 * Damaged rows are overwritten, several in one commit, while the replica that still has the lost versions is cut off.
 */
const writesOverRot: Ambush = {
  name: "damaged rows are written over, several times in one commit, while who knows better is away",
  needs: [],
  thinkMs: 50,
  async play(scene) {
    const { key } = await scene.mint();
    const [rotting, third] = scene.aroundKey(key).primaries;
    if (rotting === undefined || third === undefined) return;
    scene.part([rotting, third]);
    await scene.sleep(300, 600);
    if (!(await scene.rot(rotting))) return;
    scene.part([third]);
    scene.slowDisk(rotting, 150 + below(scene.random, 250));
    // The restart empties the caches, which still have the undamaged rows.
    await scene.crash(rotting, 5 + below(scene.random, 20));
    await scene.sleep(1_500, 1_500);
  },
};

/**
 * No replica takes a write. But another write, whose version set includes it, follows at once or goes to a fallback.
 */
const failingTogether: Ambush = {
  name: "all replicas fail one commit, with W = 1",
  needs: [],
  bucket: { r: 3, w: 1, rMin: 3, wMin: 1 },
  async play(scene) {
    const { key } = await scene.mint();
    const { primaries } = scene.aroundKey(key);
    const coordinator = primaries[0]!;
    scene.slowDisk(coordinator, 50 + below(scene.random, 200));
    scene.fillDisk(coordinator);
    await scene.mint((mint) => mint.node === coordinator && mint.key === key);
    // If the disks stay full, fallbacks keep the sloppy writes. Their version sets may include a strict write whose
    // client was told that it is stored nowhere.
    const isLong = below(scene.random, 2) === 0;
    for (const id of primaries.slice(1)) {
      if (isLong) scene.fillDisk(id);
      else scene.failNextCommit(id);
    }
    await scene.sleep(300, 300);
  },
};

/** A commit in doubt must not count as "not written": the only replica may find the write when it restarts. */
const loneSync: Ambush = {
  name: "the only replica of a key does not sync its commit, and restarts, with N = 1",
  needs: [],
  bucket: { n: 1, r: 1, w: 1, rMin: 1, wMin: 1 },
  async play(scene) {
    const { node } = await scene.mint();
    await scene.failNextSync(node);
    await scene.sleep(2, 20);
    await scene.crash(node, 20 + below(scene.random, 200));
    await scene.sleep(100, 500);
  },
};

/**
 * A replica confirms a write and loses its disk. It recovers before the write's last necessary copy arrives. Then the
 * replicas that lack the write are alone together.
 */
const lostConfirmation: Ambush = {
  name: "a replica confirms a write and loses its disk while the last copy is held back",
  needs: [],
  thinkMs: 300,
  timeoutMs: 6_000,
  bucket: { n: 5, r: 3, w: 3, rMin: 3, wMin: 3 },
  async play(scene) {
    const { node: coordinator } = await scene.mint();
    const bootstrapNode = scene.ids[0]!;
    const [lost, last, ...late] = shuffle(
      scene.random,
      scene.ids.filter((id) => id !== coordinator),
    );
    if (lost === bootstrapNode) return;
    for (const id of [last!, ...late]) scene.hold(coordinator, id);
    await scene.sleep(20, 60);
    if (!(await scene.wipe(lost!))) return;
    // Otherwise the recovering node would get the write from its coordinator.
    scene.cut(lost!, coordinator);
    await scene.sleep(2_200, 400);
    scene.release(coordinator, last!);
    await scene.sleep(20, 100);
    scene.part([coordinator, last!]);
    await scene.sleep(500, 1_000);
  },
};

export const WRITE_AMBUSHES: readonly Ambush[] = [
  lonelyFallbacks,
  oneSource,
  writesOverRot,
  failingTogether,
  loneSync,
  lostConfirmation,
];
