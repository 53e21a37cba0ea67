import { test } from "vitest";
import type { Scene } from "../src/scenes/scene.ts";

/** Plain values, siblings, a twin world, an exercise before the last step, and free play. */
const SAMPLE = ["hello", "carts", "clocks", "new-then-old", "break-it"];

/** Defines a test for each scene. Those outside the sample get the tag `long`. */
export function testScenes(
  scenes: readonly Scene[],
  behaviour: string,
  run: (scene: Scene) => Promise<void>,
  isInSample = (id: string) => SAMPLE.includes(id),
): void {
  for (const scene of scenes) {
    const tags = isInSample(scene.id) ? [] : ["long"];
    test(`${scene.title}: ${behaviour}`, { tags }, () => run(scene));
  }
}
