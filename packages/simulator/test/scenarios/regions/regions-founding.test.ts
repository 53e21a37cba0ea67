import { isFailure } from "@coterie/node";
import { copyMessage } from "@coterie/peer-session/testing";
import {
  AmendRingChangeRequestSchema,
  BeginRingChangeRequestSchema,
  create,
  FoundClusterRequestSchema,
  AmendRingChangeRequest_Order as Order,
} from "@coterie/wire";
import { expect, it } from "vitest";
import { SimulatedMachine } from "../../../src/cluster/simulated-machine.ts";
import { World } from "../../../src/world/world.ts";
import { ID } from "../ring-changes/ring-operator.ts";

const US = ["us1", "us2", "us3"];
const EU = ["eu1", "eu2", "eu3", "eu4"];

/** Starts nodes that wait, and does what `coterie init` does. The `late` owners are not started. */
async function init(roundTripMs: number, late: readonly string[] = []) {
  const world = new World(roundTripMs, { copy: copyMessage });
  const owners = [...EU, ...US].map((id) => ({ id, region: id.slice(0, 2) }));
  for (const { id, region } of owners) world.geography.place(id, region);
  world.geography.setRoundTrips(() => roundTripMs);
  const machines = owners.map(
    ({ id }) =>
      new SimulatedMachine({
        id,
        clientAddress: `${id}/clients`,
        world,
        watch: { watch: (_, mailbox) => mailbox },
        onEvent: () => {},
        requestTimeoutMs: 2_000,
        collection: {},
        hintBytesMax: 1_000,
        beginning: { type: "join", seeds: [...US, ...EU] },
      }),
  );
  const members = [...EU, ...US].filter((id) => !late.includes(id));
  const named = (ids: readonly string[]) => machines.filter(({ id }) => ids.includes(id));
  for (const machine of named(members)) {
    void machine.start();
    await world.run(700);
  }
  const done = <T>(call: Promise<T>): Promise<T> => world.until(call, 60_000);
  const { operators } = machines[0]!.storageNode!;
  const request = create(FoundClusterRequestSchema, { members, owners, partitions: 4 });
  expect(await done(operators.foundCluster(request, 45_000))).toMatchObject({ existed: false });
  for (const machine of named(US)) machine.crash();
  const removeUs = async (): Promise<string> => {
    await world.run(40_000);
    const change = { case: "remove", value: { nodes: US } } as const;
    const order = create(BeginRingChangeRequestSchema, { id: ID, change, acceptLoss: true });
    const answer = await done(operators.rings.begin(order));
    return isFailure(answer) ? answer.message : "begun";
  };
  return { named, done, operators, removeUs };
}

it.each([2, 150, 500])(
  "a minority can be removed that is lost right after init (%i ms)",
  async (ms) => {
    const { named, removeUs } = await init(ms);
    for (const { storageNode } of named(EU)) {
      expect(storageNode!.register?.value.acceptors.size).toBe(7);
      // An owner that was not let in as a first one would have recovered, in a new epoch.
      expect(storageNode!.ring?.record.epoch).toBe(1);
    }
    expect(await removeUs()).toBe("begun");
  },
);

it("if owners have come too late for a vote, the refusal says so, and its way out works", async () => {
  const { named, done, operators, removeUs } = await init(80, ["eu4"]);
  await done(named(["eu4"])[0]!.start());
  const refusal = await removeUs();
  expect(refusal).toContain("eu4 joined too late to get a vote");
  const gone = /coterie ring force ([\w ]+)/.exec(refusal)![1]!.split(" ");
  await done(
    operators.rings.amend(create(AmendRingChangeRequestSchema, { order: Order.FORCE, gone })),
  );
  expect(await removeUs()).toBe("begun");
});
