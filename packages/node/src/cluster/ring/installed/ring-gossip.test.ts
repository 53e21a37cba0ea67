import { founders } from "@coterie/caspaxos";
import { SeededRandom } from "@coterie/core";
import { VirtualTime } from "@coterie/core/testing";
import { create, RingSyncSchema } from "@coterie/wire";
import { expect, test } from "vitest";
import {
  encodeRingRegisterState,
  type RingRegisterState,
} from "../../../local/storage/ring-register-state.ts";
import type { NodeEvent } from "../../../node-event.ts";
import { ClockCheck } from "../../peers/clock-check.ts";
import { InstalledRing } from "./installed-ring.ts";
import { RingGossip } from "./ring-gossip.ts";

function stateOf(version: number, featureLevel = 1): RingRegisterState {
  const owners = ["n1", "n2"].map((id) => ({ id, weight: 1, zone: "" }));
  const record = { partitions: 16, phase: "stable", owners, next: [], removed: [] } as const;
  return {
    generation: 1,
    value: {
      version,
      record: { ...record, epoch: version, change: undefined, featureLevel },
      acceptors: new Map([["n1", "a1"]]),
    },
    membership: founders([["a1"]]),
  };
}

const told = (state: RingRegisterState) =>
  create(RingSyncSchema, { generation: 1, version: 1, state: encodeRingRegisterState(state) });

/** The ring of a node without others, and its gossip. `durable` are the epochs of the rings on its disk. */
function lonelyNode() {
  const time = new VirtualTime();
  const durable: number[] = [];
  const events: NodeEvent[] = [];
  const onEvent = (event: NodeEvent): void => void events.push(event);
  const installedRing = new InstalledRing({
    self: "n1",
    clock: { monotonicMs: () => 0 },
    facts: {
      ringRegister: async () => undefined,
      installRing: async (_, { value }) => void durable.push(value.record.epoch),
      keepRingRegister: async () => {},
    },
    onEvent,
    featureLevel: 1,
  });
  installedRing.onState = () => {};
  const ringGossip = new RingGossip({
    self: "n1",
    installedRing,
    clockCheck: new ClockCheck({ self: "a", clock: time, owners: () => [], onChange: () => {} }),
    users: { digest: new Uint8Array(), agreeWith: async () => {} },
    peers: { up: () => [], call: async () => ({ type: "notSent", reason: "nobody is there" }) },
    clock: time,
    timers: time,
    random: new SeededRandom(1),
    onEvent,
  });
  return { installedRing, ringGossip, durable, events };
}

test("a node that nobody has admitted yet takes no ring from gossip: its replicas would answer for what they may lack", async () => {
  const { installedRing, ringGossip, durable } = lonelyNode();
  await ringGossip.exchange(told(stateOf(3)));
  expect([installedRing.ring, durable]).toEqual([undefined, []]);
});

test("a member takes a newer ring from anyone, durable before it is in force, and keeps it against an older one", async () => {
  const { installedRing, ringGossip, durable } = lonelyNode();
  await installedRing.adopt(stateOf(1));
  await ringGossip.exchange(told(stateOf(3)));
  await ringGossip.exchange(told(stateOf(2)));
  expect([installedRing.ring?.record.epoch, durable]).toEqual([3, [1, 3]]);
});

test("a node does not serve under a ring of a feature level that it does not know, and says which release does", async () => {
  const { installedRing, ringGossip, durable, events } = lonelyNode();
  await installedRing.adopt(stateOf(1));
  await ringGossip.exchange(told(stateOf(2, 2)));
  expect([installedRing.ring?.record.epoch, durable]).toEqual([1, [1]]);
  expect(events).toContainEqual(
    expect.objectContaining({
      type: "fault",
      detail: expect.stringContaining("formats of release 0.2.0"),
    }),
  );
});
