import { VirtualTime } from "@coterie/core/testing";
import { PeerLateness } from "../src/cluster/peers/peer-lateness.ts";

const time = new VirtualTime();

/** The part of `Peers` that judges lateness, for tests in which all peers are prompt. */
export const NOBODY_LATE = {
  lateness: new PeerLateness({
    clock: time,
    timers: time,
    regionOf: () => "",
    roundTripMs: () => 0,
  }),
  canPass: () => false,
};
