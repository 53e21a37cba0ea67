import { afterEach, beforeEach, expect, it } from "vitest";
import { Scenario } from "../../../src/scenario/scenario.ts";
import { operatorAt, until } from "../ring-changes/ring-operator.ts";

const EU = ["eu1", "eu2", "eu3"];
const US = ["us1", "us2", "us3"];
const REFUSED = US.map((id) => expect.stringContaining(`node ${id} was removed`));

let s: Scenario;
let barred: string[];

beforeEach(async () => {
  barred = [];
  s = await Scenario.begin({
    regions: { eu: 3, us: 3 },
    partitions: 8,
    onEvent: (node, { type }) => void (type === "barred" && barred.push(node)),
  });
});
afterEach(() => s.close());

async function giveUp(nodes: string[], at: string) {
  await s.run(15_000);
  const operator = operatorAt(s, at);
  await operator.force(...nodes);
  return operator;
}

async function remove(nodes: string[], at: string): Promise<void> {
  const operator = await giveUp(nodes, at);
  await operator.begin({ change: { case: "remove", value: { nodes } }, acceptLoss: true });
  await until(s, operator, ({ id }) => id === "");
  expect(s.machine(at).storageNode!.ring!.record.removed).toEqual(nodes);
}

/** Starts the nodes of us together. Returns for each the epoch under which it begins to serve, or why it does not. */
function startUs(): Promise<(number | string)[]> {
  const starts = US.map((id) => s.machine(id)).map((machine) =>
    machine.start().then(() => machine.storageNode!.ring!.record.epoch, String),
  );
  return s.world.until(Promise.all(starts), 60_000);
}

/** Those of the nodes that acknowledge a write. */
async function serving(nodes: readonly string[]): Promise<string[]> {
  const found: string[] = [];
  for (const node of nodes) {
    const { outcome } = await s.via(node).put(node, "paid", { w: 1 });
    if (outcome === "ok") found.push(node);
  }
  return found;
}

it("a removed region whose power returns never begins to serve", async () => {
  s.crash(...US);
  await remove(US, "eu1");
  const starting = US.map((id) => s.machine(id).start().catch(String));
  // Its nodes have met each other, and the answers of eu are on their way.
  await s.run(40);
  expect(await serving(US)).toEqual([]);
  expect(await s.world.until(Promise.all(starting), 60_000)).toEqual(REFUSED);
});

it("removed nodes remember their removal when they reach only each other", async () => {
  s.crash(...US);
  await remove(US, "eu1");
  await startUs();
  s.cutRegion("us");
  expect(await startUs()).toEqual(REFUSED);
});

it("a region that was removed behind a cut stops when the cut heals", async () => {
  s.cutRegion("us");
  await remove(US, "eu1");
  expect(await serving(US)).toEqual(US);
  s.heal();
  await s.run(10_000);
  expect(await serving([...EU, ...US])).toEqual(EU);
  expect(barred.sort()).toEqual(US);
});

it("nodes that come back during their removal learn its end from the ring, also through each other", async () => {
  s.crash(...US);
  const operator = await giveUp(US, "eu1");
  await operator.begin({ change: { case: "remove", value: { nodes: US } }, acceptLoss: true });
  s.splitNetwork(EU, ["us2", "us3"]);
  await startUs();
  await until(s, operator, ({ id }) => id === "");
  await s.run(5_000);
  expect(barred.sort()).toEqual(US);
});

it("nodes that were only given up come back under the forced ring", async () => {
  s.crash(...US);
  await giveUp(US, "eu1");
  const { epoch } = s.machine("eu1").storageNode!.ring!.record;
  expect(await startUs()).toEqual([epoch, epoch, epoch]);
  expect(await serving(US)).toEqual(US);
});

it("a region that restarts behind a cut serves", async () => {
  s.crash(...US);
  s.cutRegion("us");
  await startUs();
  expect(await serving(US)).toEqual(US);
});

it("two sides that have removed each other both go on", async () => {
  s.cutRegion("us");
  await remove(US, "eu1");
  await remove(EU, "us1");
  s.heal();
  // Their seeds are in eu.
  s.crash(...US);
  await startUs();
  await s.run(10_000);
  expect(barred).toEqual([]);
});
