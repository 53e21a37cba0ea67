import { expect, test } from "vitest";
import { CliError } from "../../cli-error.ts";
import type { ClusterAdmin } from "./cluster-admin.ts";
import { clusterTime } from "./cluster-time.ts";

const DAY_MS = 86_400_000;
const answering = (ask: () => Promise<object>) => clusterTime({ ask } as unknown as ClusterAdmin);

test("the time is that of the cluster, which is asked once", async () => {
  let asked = 0;
  const passedMs = Date.now() - 2 * DAY_MS;
  const now = answering(async () => ({ passedMs: passedMs + DAY_MS * asked++ }));
  await now();
  expect(await now()).toBeGreaterThanOrEqual(passedMs - 1);
  expect(await now()).toBeLessThan(passedMs + DAY_MS);
});

test("nothing has expired if no node answers", async () => {
  expect(await answering(() => Promise.reject(new CliError("unavailable", "down")))()).toBeLessThan(
    0,
  );
});
