import { scenes } from "../scenes/index.ts";
import type { Scene } from "../scenes/scene.ts";
import { type Click, decodeClicks, encodeClicks } from "../world/act.ts";

/** Everything that a link has to say, so that whoever opens it sees the same. */
export interface LabAddress {
  readonly scene: Scene;
  readonly bet: number | undefined;
  readonly clicks: readonly Click[];
  readonly endMs: number;
}

const END_MS_MAX = 3_600_000;

export function encodeAddress({ scene, bet, clicks, endMs }: LabAddress): string {
  if (bet === undefined && clicks.length === 0) return `#${scene.id}`;
  return `#${scene.id}/${bet ?? "-"}/${endMs}/${encodeClicks(clicks)}`;
}

/** Undefined if it is not an address of this page. */
export function decodeAddress(hash: string): LabAddress | undefined {
  const [id, bet = "-", end = "0", encoded = "", ...rest] = hash.replace(/^#/, "").split("/");
  const scene = scenes.find((each) => each.id === id);
  const clicks = decodeClicks(encoded);
  const isSound = /^(-|\d)$/.test(bet) && /^\d{1,7}$/.test(end) && rest.length === 0;
  if (scene === undefined || clicks === undefined || !isSound) return undefined;
  const choice = bet === "-" ? undefined : Number(bet);
  if (choice !== undefined && scene.bet.choices[choice] === undefined) return undefined;
  return { scene, bet: choice, clicks, endMs: Math.min(END_MS_MAX, Number(end)) };
}
