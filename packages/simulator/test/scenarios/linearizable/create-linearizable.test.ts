import { BucketMode, CreateBucketRequestSchema, create, Error_Code } from "@coterie/wire";
import { expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";

const BUCKET = { name: "accounts", mode: BucketMode.LINEARIZABLE, n: 3 };

it("the first ring does not change before all its owners have started, so that none of them counts as one that has lost its data", async () => {
  const scenario = await Scenario.begin({ nodes: 3, absent: ["n2", "n3"] });
  const { operators } = scenario.machine("n1").storageNode!;
  const request = create(CreateBucketRequestSchema, { bucket: BUCKET });
  const createBucket = () => scenario.world.until(operators.createBucket(request), 60_000);
  expect(await createBucket()).toMatchObject({
    code: Error_Code.UNAVAILABLE,
    message: expect.stringContaining("n2, n3 were never started: start them"),
  });
  for (const id of ["n2", "n3"]) {
    scenario.machine(id).beginWith({ type: "join", seeds: [scenario.machine("n1").address] });
  }
  await scenario.start("n2", "n3");
  await scenario.run(3_000);
  expect(await createBucket()).toMatchObject({ existed: false });
  const { recoveringPartitions } = await scenario.world.until(
    scenario.machine("n2").stats(),
    1_000,
  );
  expect(recoveringPartitions).toEqual([]);
  expect(await scenario.settle()).toEqual([]);
});

it("a name that was reserved for a linearizable bucket and never used is free again after half a minute", async () => {
  const scenario = await Scenario.begin({ nodes: 3 });
  const { ringRegister } = scenario.machine("n1").storageNode!;
  const reserved = ringRegister.replaceRecord((record) => ({
    type: "accepted",
    record: { ...record, epoch: record.epoch + 1, reserved: ["carts"] },
  }));
  expect(await scenario.world.until(reserved, 10_000)).toMatchObject({ type: "done" });
  const { operators } = scenario.machine("n2").storageNode!;
  const request = create(CreateBucketRequestSchema, { bucket: { name: "carts", n: 3 } });
  const define = () => scenario.world.until(operators.createBucket(request), 60_000);
  expect(await define()).toMatchObject({ code: Error_Code.UNAVAILABLE });
  await scenario.run(31_000);
  expect(await define()).toMatchObject({ existed: false });
  scenario.close();
});

it("a hundred first calls at once succeed, although each opens the new bucket itself", async () => {
  const scenario = await Scenario.begin();
  const { world, cluster } = scenario;
  const { store } = await SdkProcess.start({ name: "app", world, cluster, random: world.random });
  scenario.crash("n2");
  await scenario.run(15_000);
  const puts = Array.from({ length: 100 }, (_, i) =>
    store.bucket("accounts", { mode: "linearizable" }).put(`k${i}`, i),
  );
  const results = await world.until(Promise.allSettled(puts), 60_000);
  expect(results.filter(({ status }) => status === "rejected")).toHaveLength(0);
  scenario.close();
});
