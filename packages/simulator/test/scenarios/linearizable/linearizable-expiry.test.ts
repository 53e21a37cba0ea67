import { expect, it } from "vitest";
import { doze } from "../doze.ts";
import { Accounts } from "./accounts.ts";

it("a node whose clock is an hour ahead does not let a value expire early", async () => {
  const accounts = await Accounts.begin();
  const { clock } = accounts.scenario.machine("n2");
  const expiresAtMs = clock.nowMs() + 90_000;
  await accounts.put("n1", "session", "alice", { expiresAtMs });
  clock.offsetMs += 3_600_000;
  expect(await accounts.get("n2", "session")).toBe("alice");
  expect(await accounts.get("n1", "session")).toBe("alice");
  await accounts.scenario.run(90_000);
  expect(await accounts.get("n2", "session")).toBeUndefined();
  accounts.scenario.close();
});

it.each([
  { name: "one of three nodes is away", nodes: 3, away: ["n3"] },
  { name: "there are only two nodes", nodes: 2, away: [] },
])("a value that nobody asks for does not expire early either, if $name", async (given) => {
  const accounts = await Accounts.begin({ nodes: given.nodes });
  const { scenario } = accounts;
  const { clock } = scenario.machine("n1");
  const expiresAtMs = clock.nowMs() + 1_800_000;
  const keys = Array.from({ length: 8 }, (_, i) => `session ${i}`);
  for (const key of keys) await accounts.put("n1", key, "alice", { expiresAtMs });
  clock.offsetMs += 3_600_000;
  await scenario.run(30_000);
  scenario.crash(...given.away);
  await doze(scenario, 900_000);
  for (const key of keys) expect(await accounts.get("n2", key), key).toBe("alice");
  await doze(scenario, 900_000);
  for (const key of keys) expect(await accounts.get("n1", key), key).toBeUndefined();
  scenario.close();
});
