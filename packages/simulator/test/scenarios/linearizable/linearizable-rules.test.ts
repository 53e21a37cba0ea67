// For each rule of `LINEARIZABLE_RULES` that seeds seldom need, an order of events in which a whole cluster gives a
// wrong answer without it. `test/mutations/linearizable-rounds.ts` takes the rules away.
import { encodeUtf8 } from "@coterie/core";
import { encodeRowKey, partitionOfRow } from "@coterie/shard-engine";
import { Error_Code } from "@coterie/wire";
import { afterEach, expect, it } from "vitest";
import type { Message } from "../../../src/recording/messages.ts";
import type { ScenarioOptions } from "../../../src/scenario/scenario.ts";
import { Accounts, BUCKET } from "./accounts.ts";

/** Every partition is compared within this time, and deleted keys are dropped after the second time. */
const UPKEEP_MS = 9_000;

let accounts: Accounts;
afterEach(() => accounts.scenario.close());

/** Returns the primaries of "alice". The first one that can be reached coordinates. */
async function begin(options: ScenarioOptions): Promise<[string, string, string]> {
  accounts = await Accounts.begin(options);
  const ring = accounts.scenario.machine("n1").storageNode!.ring!;
  const partition = partitionOfRow(
    encodeRowKey(BUCKET.name, encodeUtf8("alice")),
    ring.record.partitions,
  );
  return ring.ownersRing(3).primaries(partition) as [string, string, string];
}

/** Lets n4 and n5 join, and these two owners leave. One owner may be silent. */
async function replaceOwners(at: string, leavers: readonly string[]): Promise<void> {
  const { scenario } = accounts;
  const nodes = ["n4", "n5"].map((id) => ({ id, weight: 1, zone: "" }));
  expect(await scenario.changeRing(at, { kind: "join", nodes })).toBe("done");
  await scenario.run(30_000);
  expect(await scenario.changeRing(at, { kind: "leave", nodes: leavers }, true)).toBe("done");
  await scenario.run(30_000);
}

it("rule 1: a high ballot of an old ring does not win over what new owners have chosen", async () => {
  let cutsOffAtAccept: string | undefined;
  const onMessage = ({ from, key, phase }: Message): void => {
    if (from === cutsOffAtAccept && key === "alice" && phase === "accept")
      accounts.scenario.isolate(from);
  };
  const [a, b, c] = await begin({ nodes: 5, owners: 3, partitions: 1, onMessage });
  const { scenario } = accounts;
  scenario.isolate(a);
  await scenario.run(6_000);
  const { version } = await accounts.put(b, "alice", "0");
  scenario.heal();
  await scenario.run(6_000);
  // Writes of another key raise the ballots of a. Then only a accepts its proposal for "alice".
  for (let i = 0; i < 20; i++) await accounts.put(a, "bob", `${i}`);
  cutsOffAtAccept = a;
  await accounts.put(a, "alice", "in doubt", { ifVersion: version! });
  cutsOffAtAccept = undefined;
  await replaceOwners(b, [b, c]);
  expect(await accounts.put("n4", "alice", "1", { ifVersion: version! })).not.toHaveProperty(
    "code",
  );
  scenario.heal();
  await scenario.run(3 * UPKEEP_MS);
  expect(await accounts.get("n4", "alice")).toBe("1");
});

it("rule 2: a node that has missed two ring changes does not read from an owner that has missed a write", async () => {
  await begin({ nodes: 5, owners: 3 });
  const { scenario } = accounts;
  await accounts.put("n1", "alice", "old");
  await scenario.run(100);
  scenario.isolate("n3");
  scenario.machine("n3").disk.isFull = true;
  await replaceOwners("n1", ["n2", "n3"]);
  scenario.heal();
  scenario.splitNetwork(["n1", "n3"], ["n2", "n4", "n5"]);
  await scenario.run(6_000);
  expect(await accounts.put("n4", "alice", "new")).toHaveProperty("version");
  expect(await accounts.get("n3", "alice").catch(() => "no answer")).toBe("no answer");
});

/**
 * The first primary writes "0", and misses "1". Then the second one gets an old copy of its disk back, and only these
 * two reach each other. Returns the first primary, and the version of "0".
 */
async function forgetAtSecondPrimary(): Promise<{ first: string; version: number }> {
  const [a, b, c] = await begin({ nodes: 5 });
  const { scenario } = accounts;
  const others = ["n1", "n2", "n3", "n4", "n5"].filter((id) => id !== a && id !== b);
  const { version } = await accounts.put(a, "alice", "0");
  await scenario.run(100);
  const copy = scenario.machine(b).disk.copy();
  scenario.isolate(a);
  await scenario.run(6_000);
  expect(await accounts.put(c, "alice", "1", { ifVersion: version! })).not.toHaveProperty("code");
  scenario.crash(b);
  scenario.machine(b).restoreCopy(copy);
  scenario.heal();
  scenario.splitNetwork([a, b], others);
  await scenario.start(b);
  await scenario.run(6_000);
  return { first: a, version: version! };
}

it("rule 5: a replica with an old disk does not accept a proposal that it had promised to refuse", async () => {
  const { first, version } = await forgetAtSecondPrimary();
  expect(await accounts.put(first, "alice", "2", { ifVersion: version })).toHaveProperty("code");
});

it("rule 6: a replica with an old disk does not confirm an old value to a reader", async () => {
  const { first } = await forgetAtSecondPrimary();
  expect(await accounts.get(first, "alice").catch(() => "no answer")).toBe("no answer");
});

it("rule 7: a value that only one replica had accepted stays once it was read", async () => {
  const [a, b, c] = await begin({ nodes: 3, partitions: 1 });
  const { scenario } = accounts;
  await accounts.put(a, "alice", "old");
  await scenario.run(100);
  // The promises of the first write still hold, so a proposes at once. Only a can store the proposal.
  for (const id of [b, c]) scenario.machine(id).disk.isFull = true;
  await accounts.put(a, "alice", "new", { timeoutMs: 50 });
  await scenario.run(100);
  for (const id of [b, c]) scenario.machine(id).disk.heal();
  scenario.isolate(c);
  expect(await accounts.get(a, "alice")).toBe("new");
  scenario.crash(a);
  scenario.heal();
  await scenario.run(6_000);
  expect(await accounts.get(b, "alice")).toBe("new");
});

it("rule 8: a reader does not find copies of a proposal that a promise has excluded", async () => {
  const held: Message[] = [];
  let holds = (_: Message): boolean => false;
  const onMessage = (message: Message): void => {
    if (message.isReply || message.kind === "heartbeat" || !holds(message)) return;
    message.carrier.hold();
    held.push(message);
  };
  const release = (isReleased: (message: Message) => boolean): void => {
    for (const { carrier } of held.filter(isReleased)) carrier.release();
  };
  const untilHeld = async (isWanted: (message: Message) => boolean): Promise<void> => {
    for (let ms = 0; ms < UPKEEP_MS && !held.some(isWanted); ms += 10) await scenario.run(10);
    if (!held.some(isWanted)) throw new Error("a message that the story needs was never sent");
  };
  const [a, b, c] = await begin({ nodes: 3, partitions: 1, onMessage });
  const { scenario } = accounts;
  const { version } = await accounts.put(a, "alice", "0");
  const isComparison = ({ from, to, kind }: Message): boolean =>
    from === c && to === a && kind === "scanLinearizableKeys";
  holds = isComparison;
  await untilHeld(isComparison);

  // Only a accepts "first". Then b gets the promise of c, and its proposal is on its way for long.
  holds = ({ from, to, phase }) => from === a || (from === b && (to === a || phase === "accept"));
  await accounts.put(a, "alice", "first", { ifVersion: version!, timeoutMs: 50 });
  const second = accounts.send(b, "alice", "second", { ifVersion: version!, timeoutMs: 2_400 });
  await untilHeld(({ from, to, phase }) => from === b && to === c && phase === "accept");

  // Now c finds "first" at a. Then it reads, and cannot ask b.
  holds = ({ from, to }) => from === a || (from === c && to === b);
  release(isComparison);
  await scenario.run(100);
  const read = await accounts.get(c, "alice");
  release(({ from }) => from === b);
  const { code } = await scenario.world.until(second, 60_000);
  // Both writes have asked for the same version, so one of them at most can have been carried out.
  expect({ read, isSecondCarriedOut: code === undefined }).toEqual({
    read: "first",
    isSecondCarriedOut: false,
  });
});

it("rule 9: a promise from before a delete does not let a write through when the key is dropped", async () => {
  const [a, b] = await begin({ nodes: 3 });
  const { scenario } = accounts;
  const { version } = await accounts.put(a, "alice", "old");
  scenario.isolate(a);
  await scenario.run(6_000);
  expect(await accounts.delete(b, "alice")).toHaveProperty("version");
  scenario.heal();
  await scenario.run(4 * UPKEEP_MS);
  expect(await accounts.put(a, "alice", "new", { ifVersion: version! })).toMatchObject({
    code: Error_Code.VERSION_MISMATCH,
  });
});
