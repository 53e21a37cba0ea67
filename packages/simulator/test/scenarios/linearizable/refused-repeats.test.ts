// A caller that makes its own operation ids, as the gateway does, cannot say whether a commit is a repeat.
import type { CoterieError } from "@coterie/client/core";
import { afterEach, expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { orError } from "../../../src/clients/single-writes.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";

let scenario: Scenario;
afterEach(() => scenario.close());

const done = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 120_000);
const failure = async (call: Promise<unknown>) => (await done(orError(call))) as CoterieError;

async function connect(name: string) {
  const { world, cluster } = scenario;
  const storeOptions = { timeoutMs: 10_000 };
  const process = await SdkProcess.start({
    name,
    world,
    cluster,
    random: world.random,
    storeOptions,
  });
  return process.store.bucket<object>("accounts", { mode: "linearizable" });
}

async function begin() {
  scenario = await Scenario.begin({ nodes: 5 });
  const [one, other] = [await connect("one"), await connect("other")];
  const tenant = await done(one.put("tenant", { users: 1 }));
  const taken = await done(one.put("ada", { user: 1 }));
  const signUp = (through: typeof one, address: string, id: number) =>
    through
      .atomic()
      .put("tenant", { users: 2 }, { ifVersion: tenant.version })
      .put(address, { user: 2 }, { ifVersion: 0 })
      .commit({ operationId: `${id}`.padStart(32, "0") });
  const mismatches = [{ key: "ada", version: taken.version }];
  const refusal = { code: "VERSION_MISMATCH", inDoubt: false, mismatches };
  return { one, other, tenant, signUp, refusal };
}

it("a commit that finds a key taken is refused at once, and the first key keeps its version", async () => {
  const { one, signUp, refusal } = await begin();
  const fromMs = scenario.world.time.monotonicMs();
  expect(await failure(signUp(one, "ada", 1))).toMatchObject(refusal);
  expect(scenario.world.time.monotonicMs() - fromMs).toBeLessThan(1_000);
  await done(signUp(one, "bob", 2));
});

it("a late copy of a refused commit gets the same answer after the key was freed, and a new commit takes the key", async () => {
  const { one, other, signUp, refusal } = await begin();
  await failure(signUp(one, "ada", 1));
  await done(one.delete("ada"));
  for (const { id } of scenario.cluster.nodes) {
    scenario.crash(id);
    await scenario.start(id);
    await scenario.run(3_000);
  }
  expect(await failure(signUp(other, "ada", 1))).toMatchObject(refusal);
  await done(signUp(other, "ada", 2));
});

it("after more refusals than the first key can note, none of them commits, and the key has its value", async () => {
  const { one, other, signUp } = await begin();
  for (let id = 1; id <= 70; id++)
    expect(await failure(signUp(one, "ada", id))).toMatchObject({ inDoubt: false });
  await done(one.delete("ada"));
  for (const id of [1, 64, 65, 70])
    expect(await failure(signUp(other, "ada", id))).toMatchObject({ code: "VERSION_MISMATCH" });
  expect(await done(one.get("tenant"))).toMatchObject({ value: { users: 1 } });
});
