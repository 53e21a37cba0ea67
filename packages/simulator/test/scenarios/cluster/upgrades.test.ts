import { create } from "@bufbuild/protobuf";
import { LOWEST_RUNNING_LEVEL } from "@coterie/core";
import { FEATURE_LEVEL } from "@coterie/hash-ring/internal";
import { isFailure, type NodeEvent } from "@coterie/node";
import { PeerLink } from "@coterie/peer-session";
import {
  type ClientCall,
  type ClientHello,
  ClientHelloSchema,
  type ClientReply,
  type FinalizeUpgradeResponse,
  type ServerHello,
} from "@coterie/wire";
import { describe, expect, it } from "vitest";
import { Scenario } from "../../../src/scenario/scenario.ts";
import { expectReplicasAgree } from "../agreement.ts";

/** Releases by the highest feature level that they know. */
const OLD = LOWEST_RUNNING_LEVEL;
const NEW = FEATURE_LEVEL;

async function install(scenario: Scenario, level: number, ...nodes: string[]): Promise<void> {
  for (const node of nodes) {
    scenario.crash(node);
    scenario.machine(node).featureLevel = level;
    await scenario.start(node);
    await scenario.run(2_000);
  }
}

async function finalize(scenario: Scenario, at = "n1"): Promise<FinalizeUpgradeResponse> {
  const answer = scenario.machine(at).storageNode!.operators.upgrades.finalize();
  const told = await scenario.world.until(answer, 60_000);
  if (isFailure(told)) throw new Error(told.message);
  return told;
}

const levelsOf = ({ cluster }: Scenario): (number | undefined)[] =>
  cluster.nodes.map(({ storageNode }) => storageNode?.ring?.record.featureLevel);

describe("an upgrade", () => {
  it("is finalized when every member knows the new level, and until then each node can go back", async () => {
    const scenario = await Scenario.begin({ nodes: 3, featureLevel: OLD });
    await install(scenario, NEW, "n1", "n2");
    const early = await finalize(scenario);
    expect(early.blockers.map(({ node }) => node)).toEqual(["n3"]);
    await install(scenario, OLD, "n2");
    await install(scenario, NEW, "n2", "n3");
    expect(levelsOf(scenario)).toEqual([OLD, OLD, OLD]);
    await scenario.via("n2").put("cart", "milk", { strict: true });
    expect(await finalize(scenario)).toMatchObject({ featureLevel: NEW, existed: false });
    await scenario.run(100);
    expect(levelsOf(scenario)).toEqual([NEW, NEW, NEW]);
    expect(await finalize(scenario, "n3")).toMatchObject({ featureLevel: NEW, existed: true });
    await expectReplicasAgree(scenario, "cart", ["milk"]);
  });

  it("waits for an owner that is down, and not for a dead member that stores nothing", async () => {
    const scenario = await Scenario.begin({ nodes: 4, owners: 3, featureLevel: OLD });
    await install(scenario, NEW, "n1", "n2", "n3");
    scenario.crash("n3", "n4");
    await scenario.run(30_000);
    const { blockers } = await finalize(scenario);
    expect(blockers).toMatchObject([{ node: "n3", reason: /coterie ring remove n3/ }]);
    await scenario.start("n3");
    await scenario.run(2_000);
    expect(await finalize(scenario)).toMatchObject({ featureLevel: NEW, blockers: [] });
  });

  it("names the node that answers if the others have a newer release", async () => {
    const scenario = await Scenario.begin({ nodes: 3, featureLevel: OLD });
    await install(scenario, NEW, "n2", "n3");
    const { blockers } = await finalize(scenario, "n1");
    expect(blockers.map(({ node }) => node)).toEqual(["n1"]);
  });
});

describe("after an upgrade was finalized", () => {
  it("a node of the old release is refused by the name of the release that it needs, and comes back whole with that", async () => {
    const refusals: string[] = [];
    const onEvent = (_: string, event: NodeEvent): void => {
      if (event.type === "joinRefused") refusals.push(event.reason);
    };
    const scenario = await Scenario.begin({ nodes: 4, owners: 3, featureLevel: OLD, onEvent });
    await install(scenario, NEW, "n1", "n2", "n3");
    scenario.crash("n4");
    await scenario.run(30_000);
    await finalize(scenario);
    scenario.machine("n4").wipe();
    void scenario.machine("n4").start();
    await scenario.run(3_000);
    expect(refusals).toContainEqual(
      expect.stringMatching(/^node n4 .* its cluster needs release 0\.11\.0 or newer/),
    );
    expect(scenario.machine("n4").storageNode?.ring).toBeUndefined();
    await install(scenario, NEW, "n4");
    await scenario.via("n4").put("cart", "milk", { strict: true });
    await expectReplicasAgree(scenario, "cart", ["milk"]);
  });

  it("the old release does not start on the data of the new one, and changes nothing there", async () => {
    const scenario = await Scenario.begin({ nodes: 3 });
    await scenario.via("n1").put("cart", "milk", { strict: true });
    scenario.crash("n3");
    scenario.machine("n3").featureLevel = OLD;
    await expect(scenario.start("n3")).rejects.toThrow("start that release or a newer one");
    scenario.machine("n3").featureLevel = NEW;
    await scenario.start("n3");
    await expectReplicasAgree(scenario, "cart", ["milk"]);
  });

  it("ring changes keep the level", async () => {
    const scenario = await Scenario.begin({ nodes: 4, owners: 3 });
    const joined = { id: "n4", weight: 1, zone: "" };
    expect(await scenario.changeRing("n1", { kind: "join", nodes: [joined] })).toBe("done");
    expect(await scenario.settle()).toEqual([]);
    expect(scenario.cluster.ring.record).toMatchObject({ featureLevel: NEW, phase: "stable" });
    expect(scenario.cluster.ring.record.owners).toHaveLength(4);
  });
});

it("a client speaks the highest protocol that node and client know, and is refused if there is none", async () => {
  const scenario = await Scenario.begin({ nodes: 3 });
  const { time, network, random } = scenario.world;
  const refusalOf = async (protocolVersion: number, highestProtocol: number) => {
    let refused: string | undefined;
    const link = new PeerLink<ClientHello, ClientCall, ClientReply, ServerHello>({
      address: scenario.machine("n1").clientAddress,
      dialer: network.dialer("a client"),
      clock: time,
      timers: time,
      random,
      hello: () => create(ClientHelloSchema, { protocolVersion, highestProtocol }),
      check: (theirs) => {
        refused = theirs.refused?.message;
        return refused;
      },
    });
    link.connect();
    await scenario.run(100);
    link.close();
    return refused;
  };
  expect(await refusalOf(1, 0)).toBeUndefined();
  expect(await refusalOf(1, 7)).toBeUndefined();
  expect(await refusalOf(2, 7)).toBe(
    "the client speaks protocol 2 to 7, and node n1 speaks 1: upgrade node n1",
  );
});
