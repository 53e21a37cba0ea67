// Where transactions meet explain, backups, expiry, regions and drops.
import type { CoterieError, Store } from "@coterie/client/core";
import { encodeUtf8 } from "@coterie/core";
import {
  create,
  ExplainKeyRequestSchema,
  type ExplainKeyResponse,
  RestoreRowsRequestSchema,
} from "@coterie/wire";
import { afterEach, describe, expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { orError } from "../../../src/clients/single-writes.ts";
import type { Message } from "../../../src/recording/messages.ts";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";
import { backUp } from "../backup/back-up.ts";

let s: Scenario;
afterEach(() => s.close());

const done = <T>(call: Promise<T>): Promise<T> => s.world.until(call, 120_000);
const bankOf = (store: Store, definition = {}) =>
  store.bucket<number>("bank", { mode: "linearizable", definition });
type Bank = ReturnType<typeof bankOf>;

async function connect(name: string, region?: string): Promise<Store> {
  const { world, cluster } = s;
  const storeOptions = { timeoutMs: 10_000 };
  const options = { name, world, cluster, random: world.random, storeOptions, region };
  return (await SdkProcess.start(options)).store;
}

const transfer = (bank: Bank) =>
  bank.transact(async (tx) => {
    const [one = 0, other = 0] = await Promise.all([tx.get("a"), tx.get("b", { group: "g" })]);
    tx.put("a", one - 1);
    tx.put("b", other + 1, { group: "g" });
  });
const both = (bank: Bank) =>
  done(bank.transact((tx) => Promise.all([tx.get("a"), tx.get("b", { group: "g" })])));

describe.each([
  { step: "intend", fate: "open", values: ["old", "old"] },
  { step: "commit", fate: "committed", values: ["new", "new"] },
])("when the leader dies after the step $step,", ({ step, fate, values }) => {
  const KEYS = ["Ann", "Ben"];
  const OPTIONS: ScenarioOptions = {
    otherKeys: new Map(KEYS.map((key) => [key, "linearizable"])),
    timeoutMs: 5_000,
  };
  const operators = (id: string) => s.machine(id).storageNode!.operators;
  const texts = async () => {
    const bucket = (await connect("reader")).rawBucket("linearizable");
    const reads = await done(Promise.all(KEYS.map((key) => bucket.get(key))));
    return reads.map(({ siblings }) => siblings.map(({ bytes }) => Buffer.from(bytes).toString()));
  };

  /** `ttlMs` is that of Ben's old value. Returns a node that still runs. */
  async function interrupt(ttlMs?: number): Promise<string> {
    const said: Message[] = [];
    s = await Scenario.begin({ ...OPTIONS, onMessage: (message) => said.push(message) });
    const keepers = KEYS.flatMap((key) => s.nodesOf(key).slice(0, 3));
    const leader = s.nodesOf("Ann").find((id) => !keepers.includes(id))!;
    const bucket = (await connect("app")).rawBucket("linearizable");
    const old = { bytes: encodeUtf8("old"), encoding: "utf8" } as const;
    await done(bucket.put("Ann", old, "unseen"));
    await done(bucket.put("Ben", old, "unseen", { ttlMs }));
    for (const id of keepers) s.world.network.delay(id, leader, 20);
    void s.client("clerk", "Ann").via(leader).inBackground.commit({ Ann: "new", Ben: "new" });
    for (let ms = 0; ms < 500 && !said.some((each) => each.isReply && each.step === step); ms++)
      await s.run(1);
    s.machine(leader).crash(true);
    await s.run(100);
    return keepers[0]!;
  }
  const named = (found: string[][], scenario = s) =>
    found.map(([text]) => text && (scenario.valueOf(text) ?? text));

  it(`explain calls the transaction ${fate}, until background work has ended it`, async () => {
    const at = await interrupt();
    const explain = (key: string) => {
      const request = { bucket: "linearizable", key: encodeUtf8(key) };
      return done(operators(at).explain(create(ExplainKeyRequestSchema, request)));
    };
    const intent = { action: "put", firstKey: encodeUtf8("Ann"), fate };
    expect(await explain("Ben")).toMatchObject({ replicas: Array(3).fill({ intent }) });
    const { replicas } = (await explain("Ann")) as ExplainKeyResponse;
    const listed = replicas.map(({ listedCommits = 0 }) => listedCommits);
    expect(listed).toEqual(Array(3).fill(fate === "open" ? 0 : 1));
    const hasMarks = () =>
      s.cluster.nodes.some(({ id }) => s.stored(id).some((row) => row.intent ?? row.isDecision));
    for (let turn = 0; turn < 150 && hasMarks(); turn++) await s.run(5_000);
    expect(hasMarks()).toBe(false);
    const cleanedUp = s.cluster.nodes.map(
      ({ storageNode }) => storageNode?.monitoring.node().transactions?.cleanedUp,
    );
    expect(cleanedUp.some(Boolean)).toBe(true);
    expect(named(await texts())).toEqual(values);
  });

  it(`a backup has the ${values[0]} value of both keys, and no intent`, async () => {
    const at = await interrupt();
    const { rows } = await backUp(s, at);
    const saved = s;
    saved.close();
    s = await Scenario.begin(OPTIONS);
    const request = create(RestoreRowsRequestSchema, { rows: [...rows] });
    expect(await done(operators("n1").clusterBackup.restore(request, 10_000))).not.toHaveProperty(
      "code",
    );
    expect(s.cluster.nodes.flatMap(({ id }) => s.stored(id)).filter((row) => row.intent)).toEqual(
      [],
    );
    expect(named(await texts(), saved)).toEqual(values);
  });

  it("the expiry of the old value removes that value only", async () => {
    await interrupt(1_000);
    await s.run(2_000);
    expect(named(await texts())).toEqual(fate === "open" ? ["old", undefined] : values);
  });

  it("a drop takes the intent along", async () => {
    await interrupt();
    const admin = await connect("admin");
    await done(admin.dropBucket("linearizable", { keepSettings: true }));
    expect(await texts()).toEqual([[], []]);
    await done(admin.rawBucket("linearizable").atomic().delete("Ben").check("Ann", 0).commit());
  });
});

it.each(["eu", "all"])(
  "clients of two regions share transactions and ranges with the home %s",
  async (home) => {
    s = await Scenario.begin({ regions: { eu: 3, us: 3 }, roundTripMs: 80 });
    const banks = [await connect("near", "eu"), await connect("far", "us")].map((store) =>
      bankOf(store, { home }),
    );
    await done(transfer(banks[0]!));
    for (let turn = 0; turn < 3; turn++) await done(Promise.all(banks.map(transfer)));
    for (const bank of banks) {
      expect(await both(bank)).toEqual([-7, 7]);
      expect((await done(bank.group("g").range())).entries).toMatchObject([{ key: "b", value: 7 }]);
      expect((await done(bank.keys().next())).done).toBe(false);
    }
    if (home === "all") return;
    s.cutRegion("us");
    await done(transfer(banks[0]!));
    expect(await done(orError(transfer(banks[1]!)))).toMatchObject({ inDoubt: false });
    s.heal();
    await s.run(10_000);
    expect(await both(banks[1]!)).toEqual([-8, 8]);
  },
);

it.each([0, 7])(
  "transactions that a drop meets after %i ms write all or nothing into the next bucket",
  async (ms) => {
    s = await Scenario.begin({ seed: ms });
    const admin = await connect("admin");
    const banks = [bankOf(await connect("one")), bankOf(await connect("two"))];
    await done(bankOf(admin).atomic().put("a", 1_000).put("b", 1_000, { group: "g" }).commit());
    const working = banks.map(async (bank) => {
      for (let turn = 0; turn < 8; turn++) {
        const ended = (await orError(transfer(bank))) as CoterieError | undefined;
        expect(["UNAVAILABLE", "IN_DOUBT", undefined]).toContain(ended?.code);
      }
    });
    await s.run(ms);
    await done(admin.dropBucket("bank", { keepSettings: true }));
    await done(Promise.all(working));
    await done(transfer(banks[0]!));
    const [a, b] = await both(bankOf(admin));
    expect(a! + b!).toBe(0);
  },
);
