import { Error_Code } from "@coterie/wire";
import { expect, onTestFinished, test } from "vitest";
import type { Lock } from "../src/core.ts";
import { ModelRegisters } from "./model-registers.ts";
import { refuse, type Script, ScriptedCluster } from "./scripted-cluster.ts";

const TTL_MS = 3_000;
/** What a renewal usually gets. */
const USUAL_MS = TTL_MS / 6;

test("once busy nodes have refused a renewal, each renewal gets enough time until they are quick again", async () => {
  const cluster = new ScriptedCluster();
  onTestFinished(() => cluster.store.close());
  const registers = new ModelRegisters(() => cluster.time.nowMs());
  const quick: Script = (call) => registers.answer(call);
  const busy: Script = async (call) => {
    if (call.timeoutMs <= USUAL_MS) return refuse(Error_Code.OVERLOADED, { retryAfterMs: 600 });
    await new Promise<void>((resolve) => cluster.time.after(200, resolve));
    return registers.answer(call);
  };
  /** The number of calls with the usual time, and with more, in the next ten seconds. */
  const renewals = async (script: Script) => {
    for (const id of ["a", "b", "c"]) cluster.scripts.set(id, script);
    cluster.asked.length = 0;
    await cluster.time.run(10_000);
    const usual = cluster.asked.filter(({ call }) => call.timeoutMs <= USUAL_MS).length;
    return { usual, longer: cluster.asked.length - usual };
  };
  await cluster.open();
  await renewals(quick);
  const { result } = await cluster.outcome(cluster.store.lock("job", { ttlMs: TTL_MS }));

  await renewals(busy);
  expect(await renewals(busy)).toEqual({ usual: 0, longer: 10 });
  await renewals(quick);
  expect(await renewals(quick)).toEqual({ usual: 10, longer: 0 });
  expect((result as Lock).signal.aborted).toBe(false);
});
