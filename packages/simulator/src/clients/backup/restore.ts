import { create } from "@bufbuild/protobuf";
import { isFailure } from "@coterie/node";
import { copyMessage } from "@coterie/peer-session/testing";
import { parseRowKey } from "@coterie/shard-engine";
import { CreateBucketRequestSchema, RestoreRowsRequestSchema } from "@coterie/wire";
import { violationOf } from "../../checkers/backup.ts";
import type { Violation } from "../../checkers/violation.ts";
import { SimulatedCluster } from "../../cluster/simulated-cluster.ts";
import { World } from "../../world/world.ts";
import { textOf } from "../client-answer.ts";
import { Harness, QUORUMS } from "../harness.ts";
import { LifecycleClient } from "../lifecycle/lifecycle-client.ts";
import type { Mark } from "./follower.ts";

const CALL_MS = 10_000;

/** Restores a mark into a new cluster, in a world of its own. A client must read there what the mark has. */
export async function checkRestore(mark: Mark, { seed, time }: World): Promise<Violation[]> {
  const world = new World(seed, { copy: copyMessage });
  world.time.jumpWallMs(time.nowMs() - world.time.nowMs());
  const cluster = new SimulatedCluster({
    world,
    nodes: 3,
    partitions: 4,
    bucket: { name: "unused", mode: "siblings", ...QUORUMS },
    requestTimeoutMs: CALL_MS,
    collection: {},
    hintBytesMax: 1 << 20,
    onEvent: () => {},
    reach: () => {},
  });
  await cluster.startAll();
  const harness = new Harness("restore", { world, cluster, random: world.random });
  const refusal = await harness.until(restore(mark, cluster));
  if (refusal !== undefined) return [violationOf("", mark, `cannot be restored: ${refusal}`)];
  const client = new LifecycleClient(harness, "reader");
  const violations: Violation[] = [];
  for (const row of mark.saved.rows) {
    const { bucket, key, keyGroup: group } = parseRowKey(row.row.row);
    const value = { bucket, strict: true, ...(group ? { groupedKey: { group, key } } : { key }) };
    const read = await harness.until(client.call({ case: "get", value }));
    if (row.expiresAtMs <= world.time.nowMs()) continue;
    const texts = read.case === "get" ? read.value.siblings.map(({ value }) => textOf(value)) : [];
    const found = read.case === "error" ? read.value.message : [...new Set(texts)].sort().join(" ");
    const detail = `has [${row.values.join(" ")}] in ${row.bucket}, and its restore has [${found}]`;
    if (found !== row.values.join(" ")) violations.push(violationOf(row.key, mark, detail));
  }
  harness.close();
  return violations;
}

/** Returns the message of the first call that fails. */
async function restore(
  { saved, told }: Mark,
  cluster: SimulatedCluster,
): Promise<string | undefined> {
  const { operators } = cluster.nodes[0]!.storageNode!;
  for (const { name, mode, n, r, w, rMin, wMin, ttlMs } of saved.buckets) {
    const bucket = { name, mode, n, r, w, rMin, wMin, ttlMs };
    const created = await operators.createBucket(create(CreateBucketRequestSchema, { bucket }));
    if (isFailure(created)) return created.message;
  }
  for (const rows of [[], saved.rows.map(({ row }) => row)]) {
    const request = create(RestoreRowsRequestSchema, { rows, minEpoch: told.epoch + 10_000 });
    const restored = await operators.clusterBackup.restore(request, CALL_MS);
    if (isFailure(restored)) return restored.message;
  }
  return undefined;
}
