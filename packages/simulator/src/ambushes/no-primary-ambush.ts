import { below } from "@coterie/core";
import type { Ambush } from "./ambush.ts";

/**
 * Nodes that are not primaries of a key are cut off together, and clients write the key on both sides. Then one primary
 * moves to their side. Meanwhile a node that minted there may be down, with writes that only it has.
 */
export const noPrimary: Ambush = {
  name: "a side without any primary of a key goes on",
  needs: [],
  thinkMs: 300,
  async play(scene) {
    const { key } = await scene.mint();
    const { primaries, others } = scene.aroundKey(key);
    if (others.length === 0) return;
    scene.part(others);
    await scene.sleep(1_500, 2_500);
    const { node } = await Promise.race([
      scene.mint((mint) => others.includes(mint.node) && mint.key === key),
      scene.sleep(1_000).then(() => ({ node: others[0]! })),
    ]);
    if (below(scene.random, 2) === 0) void scene.crash(node, 200 + below(scene.random, 800));
    scene.part([...others, primaries[0]!]);
    await scene.sleep(500, 1_500);
  },
};
