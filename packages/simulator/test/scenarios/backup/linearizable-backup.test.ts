import { Error_Code } from "@coterie/wire";
import { expect, it } from "vitest";
import { Accounts } from "../linearizable/accounts.ts";
import { operatorAt } from "../ring-changes/ring-operator.ts";

it("a backup of the cluster has the values, and restoring it does not overwrite newer ones", async () => {
  const accounts = await Accounts.begin();
  const { scenario } = accounts;
  for (const key of ["a", "b", "c"]) await accounts.put("n1", key, `old ${key}`);
  const rows = await accounts.backUp("n2");
  expect(rows).toHaveLength(3);
  await accounts.put("n1", "a", "new a");
  await accounts.delete("n1", "b");
  for (const time of ["first", "second"]) {
    expect(await accounts.restore("n2", rows)).not.toHaveProperty("message");
    expect(await accounts.get("n3", "a"), time).toBe("new a");
    expect(await accounts.get("n3", "b"), time).toBe("old b");
    await accounts.delete("n1", "b");
  }
  scenario.close();
});

it("a node whose clock is an hour ahead serves a backup and its restore, and deletes no values by them", async () => {
  const accounts = await Accounts.begin();
  const { scenario } = accounts;
  const { clock } = scenario.machine("n2");
  const expiresAtMs = clock.nowMs() + 1_800_000;
  await accounts.put("n1", "session", "old", { expiresAtMs });
  const rows = await accounts.backUp("n1");
  await accounts.put("n1", "session", "new", { expiresAtMs });
  clock.offsetMs += 3_600_000;
  // At first the node has no new readings of the other clocks.
  for (const waitMs of [0, 10_000]) {
    await scenario.run(waitMs);
    expect(await accounts.backUp("n2")).toHaveLength(1);
    expect(await accounts.restore("n2", rows)).not.toHaveProperty("message");
    expect(await accounts.get("n1", "session")).toBe("new");
  }
  expect(await accounts.backUp("n1")).toHaveLength(1);
  scenario.close();
});

it("a restore raises fences and versions, and lowers no fence", async () => {
  const old = await Accounts.begin();
  const keys = ["absent", "deleted", "present", "higher"];
  for (const key of keys) await old.put("n1", key, "saved", { fence: 20 });
  await old.delete("n1", "deleted");
  const rows = await old.backUp("n2");
  old.scenario.close();
  const fresh = await Accounts.begin();
  await fresh.put("n1", "present", "own");
  await fresh.delete("n1", "higher", { fence: 30 });
  expect(await fresh.restore("n2", rows, 3_000_000)).toMatchObject({ code: Error_Code.INVALID });
  expect(await fresh.restore("n2", rows, 500)).toMatchObject({ epoch: 500 });
  const values = [];
  for (const key of keys) {
    await fresh.put("n3", key, "stale", { fence: key === "higher" ? 29 : 19 });
    values.push(await fresh.get("n3", key));
  }
  expect(values).toEqual(["saved", undefined, "own", "saved"]);
  const { version } = await fresh.put("n3", "deleted", "new", { fence: 20 });
  expect(version).toBeGreaterThan(500 * 2 ** 32);
  fresh.scenario.close();
});

it("a restore raises tokens only with every owner, so a ring that is forced at any of them lowers none", async () => {
  const accounts = await Accounts.begin();
  const { scenario } = accounts;
  const refusal = { code: Error_Code.UNAVAILABLE, message: expect.stringContaining("n3") };
  scenario.crash("n3");
  expect(await accounts.restore("n1", [], 10_000)).toMatchObject(refusal);
  expect(scenario.machine("n1").storageNode!.ring!.record.epoch).toBeLessThan(1_000);
  await scenario.start("n3");
  await scenario.run(10_000);
  expect(await accounts.restore("n1", [], 10_000)).toMatchObject({ epoch: 10_000 });
  scenario.crash("n3");
  // A repeated request cannot know whether the first one has reached n3.
  expect(await accounts.restore("n2", [], 10_000)).toMatchObject(refusal);
  scenario.crash("n1", "n2");
  await scenario.start("n3");
  await scenario.run(30_000);
  expect(await operatorAt(scenario, "n3").force("n1", "n2")).toMatchObject({
    state: { epoch: 11_000 },
  });
  scenario.close();
});
