import { founders } from "@coterie/caspaxos";
import { SeededRandom } from "@coterie/core";
import { VirtualTime } from "@coterie/core/testing";
import { stableRing } from "@coterie/hash-ring/internal";
import { MemoryStore, markAllRecovering, ShardEngine } from "@coterie/shard-engine";
import { LocalMailbox } from "@coterie/shard-engine/local";
import { describe, expect, test } from "vitest";
import { NodeStore } from "../../../local/storage/node-store.ts";
import { RingRegisterAcceptor } from "../../../local/storage/ring-register-acceptor.ts";
import {
  decodeRingRegisterState,
  encodeRingRegisterState,
  type RingRegisterState,
  type RingRegisterValue,
} from "../../../local/storage/ring-register-state.ts";
import { RingRegisterClient, type RingRegisterOutcome } from "./ring-register-client.ts";

const time = new VirtualTime();
const random = new SeededRandom(5);

/** Lets the virtual disk answer. */
async function soon<T>(promise: Promise<T>): Promise<T> {
  await time.run(30_000);
  return promise;
}

class Directory {
  #disk = new MemoryStore();
  acceptor!: RingRegisterAcceptor;

  async open(): Promise<RingRegisterAcceptor> {
    this.#disk = this.#disk.reopen();
    const engine = ShardEngine.open(this.#disk, { shard: 0, shards: 1, clock: time, random });
    const parts = { timers: time, commitMs: () => 1, answerMs: () => 0 };
    const store = new NodeStore([new LocalMailbox(engine, parts)]);
    this.acceptor = await soon(RingRegisterAcceptor.open(store, random));
    return this.acceptor;
  }

  /** Does the same as `coterie restore`. */
  restoreCopy(): void {
    this.#disk.crash();
    markAllRecovering(this.#disk.reopen());
  }
}

const owners = ["n1", "n2", "n3"].map((id) => ({ id, weight: 1, zone: "" }));

async function cluster() {
  const directories = new Map(owners.map(({ id }) => [id, new Directory()]));
  const acceptors = new Map<string, string>();
  for (const [id, directory] of directories) acceptors.set(id, (await directory.open()).id);
  const value: RingRegisterValue = {
    version: 1,
    record: stableRing({ epoch: 1, partitions: 16, owners }),
    acceptors,
  };
  const membership = founders([[...acceptors.values()]]);
  const state: RingRegisterState = { generation: 1, value, membership };
  const down = new Set<string>();
  const registerOf = (proposerId: string) => {
    const chosen: number[] = [];
    const sent = { count: 0 };
    const register = new RingRegisterClient({
      clock: time,
      timers: time,
      random,
      proposerId,
      send: async (request) => {
        sent.count++;
        for (const [id, { acceptor }] of directories) {
          if (acceptor.id === request.acceptor && !down.has(id)) return acceptor.answer(request);
        }
        return undefined;
      },
      onChosen: ({ value: { version } }) => chosen.push(version),
    });
    register.learn(state);
    return { register, chosen, sent };
  };
  return { directories, state, value, down, registerOf };
}

const typeOf = ({ type }: RingRegisterOutcome): string => type;

describe("the ring register", () => {
  test("has the first value of the cluster until another one is written", async () => {
    const { registerOf, value } = await cluster();
    const { register, chosen } = registerOf("p1");
    expect(await soon(register.read(1_000))).toEqual({ type: "ok", value });
    const record = { ...value.record, epoch: 2 };
    const written = { ...value, version: 2, record };
    const swapped = soon(register.swap(value, { ...value, record }, 1_000));
    expect(await swapped).toEqual({ type: "ok", value: written });
    expect(chosen).toEqual([1, 2]);
    const other = registerOf("p2").register;
    expect(await soon(other.read(1_000))).toEqual({ type: "ok", value: written });
  });

  test("accepts only one of two steps that replace the same value", async () => {
    const { registerOf, value } = await cluster();
    const steps = ["p1", "p2"].map((id, i) => {
      const record = { ...value.record, epoch: 2, removed: [`n${8 + i}`] };
      return registerOf(id).register.swap(value, { ...value, record }, 20_000);
    });
    const outcomes = await soon(Promise.all(steps));
    expect(outcomes.map(typeOf).sort()).toEqual(["ok", "outdated"]);
    expect(outcomes[0]!).toHaveProperty("value");
    const values = outcomes.map((outcome) => "value" in outcome && outcome.value.record.removed);
    expect(values[0]).toEqual(values[1]);
  });

  test("needs a majority, and names the owners", async () => {
    const { registerOf, value, down } = await cluster();
    const { register } = registerOf("p1");
    down.add("n2");
    expect(typeOf(await soon(register.swap(value, value, 1_000)))).toBe("ok");
    down.add("n3");
    const failed = await soon(register.read(1_000));
    expect(failed).toMatchObject({
      type: "failed",
      detail: expect.stringMatching(/1 of n1, n2, n3 voted, and a majority is 2/),
    });
  });

  test("carries out all reads that wait for their turn as one", async () => {
    const { registerOf, value } = await cluster();
    const { register, chosen } = registerOf("p1");
    const reads = Array.from({ length: 100 }, () => register.read(1_000));
    const outcomes = await soon(Promise.all(reads));
    expect(new Set(outcomes.map(typeOf))).toEqual(new Set(["ok"]));
    expect(chosen).toEqual([value.version]);
    // This one begins after the others have ended, so it cannot be the same.
    expect(await soon(register.read(1_000))).toEqual({ type: "ok", value });
    expect(chosen).toHaveLength(2);
  });

  test("does not start a read that all callers have given up", async () => {
    const { registerOf, value, down } = await cluster();
    const { register, sent } = registerOf("p1");
    down.add("n2").add("n3");
    const swap = register.swap(value, value, 5_000);
    const reads = [register.read(500), register.read(1_000)];
    await soon(swap);
    const { count } = sent;
    for (const read of reads) {
      expect(await soon(read)).toMatchObject({
        type: "failed",
        detail: expect.stringContaining("took too long"),
      });
    }
    expect(sent.count).toBe(count);
  });

  test("an acceptor remembers over restarts what it promised, and is another one after a restore", async () => {
    const { directories, registerOf, value } = await cluster();
    const { register } = registerOf("p1");
    await soon(register.swap(value, value, 1_000));
    const [first] = directories.values();
    const { id } = first!.acceptor;
    expect(await first!.open()).toMatchObject({ id, acceptedVersion: 2 });
    first!.restoreCopy();
    const fresh = await first!.open();
    expect(fresh.acceptedVersion).toBe(0);
    expect(fresh.id).not.toBe(id);
    const request = { acceptor: id, generation: 1, origin: "", request: new Uint8Array() };
    expect(await soon(fresh.answer(request))).toBeUndefined();
  });

  test("gets no answer from acceptors of another forced register of its generation, but does in the next generation", async () => {
    const { registerOf, state, value } = await cluster();
    const forcedAs = (generation: number, origin: string): RingRegisterState => {
      return { ...state, generation, value: { ...value, origin } };
    };
    const [one, other] = ["p1", "p2"].map((id) => registerOf(id).register);
    const ours = forcedAs(2, "aa");
    one!.learn(ours);
    const record = { ...value.record, epoch: 1_001 };
    expect(typeOf(await soon(one!.swap(ours.value, { ...value, record }, 1_000)))).toBe("ok");
    other!.learn(forcedAs(2, "bb"));
    expect(await soon(other!.read(1_000))).toMatchObject({
      type: "failed",
      detail: expect.stringMatching(/0 of n1, n2, n3 voted, and a majority is 2/),
    });
    expect(await soon(one!.read(1_000))).toMatchObject({ type: "ok", value: { record } });
    other!.learn(forcedAs(3, "bb"));
    expect(await soon(other!.read(1_000))).toMatchObject({ type: "ok", value: { origin: "bb" } });
  });

  test("has the same encoding on the wire and on disk", async () => {
    const { state } = await cluster();
    expect(decodeRingRegisterState(encodeRingRegisterState(state))).toEqual(state);
  });
});
