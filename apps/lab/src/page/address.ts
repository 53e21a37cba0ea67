import { scenes } from "../scenes/index.ts";
import { decodeClicks, encodeClicks } from "../world/act.ts";
import type { Recording } from "./visit.ts";

/** Everything that a link has to say, so that whoever opens it sees the same. */
export interface LabAddress extends Recording {
  readonly bet: number | undefined;
}

const END_MS_MAX = 3_600_000;

export function encodeAddress({ scene, bet, story, clicks, endMs }: LabAddress): string {
  if (bet === undefined && clicks.length === 0 && endMs === 0) return `#${scene.id}`;
  const address = `#${scene.id}/${bet ?? "-"}/${endMs}/${encodeClicks(clicks)}`;
  return story === "first" ? address : `${address}/${story}`;
}

/** Undefined if it is not an address of this page. */
export function decodeAddress(hash: string): LabAddress | undefined {
  const [id, bet = "-", end = "0", encoded = "", story = "first", ...rest] = hash
    .replace(/^#/, "")
    .split("/");
  const scene = scenes.find((each) => each.id === id);
  const clicks = decodeClicks(encoded);
  const isSound = /^(-|\d)$/.test(bet) && /^\d{1,7}$/.test(end) && rest.length === 0;
  if (scene === undefined || clicks === undefined || !isSound) return undefined;
  if (story !== "first" && story !== "new" && !(story === "twin" && scene.twin)) return undefined;
  const choice = bet === "-" ? undefined : Number(bet);
  if (choice !== undefined && scene.bet.choices[choice] === undefined) return undefined;
  const endMs = Math.max(Math.min(END_MS_MAX, Number(end)), clicks.at(-1)?.atMs ?? 0);
  return { scene, bet: choice, story, clicks, endMs };
}
