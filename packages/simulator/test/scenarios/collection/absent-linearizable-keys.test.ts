import { encodeUtf8 } from "@coterie/core";
import { create, DeleteRequestSchema } from "@coterie/wire";
import { expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";
import { doze } from "../doze.ts";
import { skipToEpoch } from "../skip-to-epoch.ts";

it("linearizable keys that are deleted although they are absent leave nothing for long, and end no young epoch", async () => {
  const scenario = await Scenario.begin({
    nodes: 1,
    otherKeys: new Map([["k", "linearizable"]]),
  });
  // The node is old, and its epoch is not.
  await doze(scenario, 30 * 60_000);
  await skipToEpoch(scenario, 100);
  const { clients } = scenario.machine("n1").storageNode!;
  const rows = async (): Promise<number> => (await scenario.machine("n1").stats()).linearizableKeys;
  const before = await rows();
  const keys = Array.from({ length: 10_000 }, (_, i) => encodeUtf8(`session-${i}`));
  while (keys.length > 0) {
    const deletes = keys
      .splice(0, 1_000)
      .map((key) =>
        clients.serve("delete", create(DeleteRequestSchema, { bucket: "linearizable", key })),
      );
    for (const answer of await scenario.world.until(Promise.all(deletes), 60_000)) {
      expect(answer).not.toHaveProperty("code");
    }
  }
  expect(await rows()).toBe(before + 10_000);
  await doze(scenario, 28 * 60_000);
  expect(scenario.cluster.ring.record.epoch).toBe(100);
  await doze(scenario, 60 * 60_000);
  expect(await rows()).toBe(before);
  scenario.close();
});

it("a few deleted linearizable keys lose their rows soon after the grace period, for one epoch", async () => {
  const scenario = await Scenario.begin({ nodes: 3, partitions: 4 });
  const { world, cluster } = scenario;
  const { store } = await SdkProcess.start({ name: "app", world, cluster, random: world.random });
  const users = store.bucket("users", { mode: "linearizable" });
  const done = <T>(call: Promise<T>): Promise<T> => world.until(call, 60_000);
  const rows = (): Promise<number[]> =>
    Promise.all(
      cluster.nodes.map(async ({ id }) => (await scenario.machine(id).stats()).linearizableKeys),
    );
  const epoch = (): number => scenario.machine("n1").storageNode!.ring!.record.epoch;
  await done(users.atomic().put("email/ada", 1, { ifVersion: 0 }).put("user/1", "ada").commit());
  await done(users.atomic().delete("email/ada").delete("user/1").commit());
  store.close();
  const first = epoch();
  await doze(scenario, 59 * 60_000);
  expect([epoch(), await rows()]).toEqual([first, [2, 2, 2]]);
  await doze(scenario, 25 * 60_000);
  expect([epoch(), await rows()]).toEqual([first + 1, [0, 0, 0]]);
  await doze(scenario, 80 * 60_000);
  expect(epoch()).toBe(first + 1);
  scenario.close();
});
