import { deepStrictEqual } from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "@coterie/client";
import { PATIENCE_MS } from "../../support/eventually.ts";
import type { Cluster } from "../../support/real-cluster.ts";
import { type City, cities, writeNdjson } from "./cities.ts";

interface Summary {
  readonly records: number;
  readonly failed: number;
  readonly seconds: number;
}

interface ExportedLine {
  readonly key: string;
  readonly values: readonly City[];
  readonly context: string;
}

/**
 * Imports real records with N=3 and R=W=2 while one of three nodes is killed and restarted. Then it reads each record
 * through each node, exports all of them, and imports them again. Throws at the first error. `tell` gets the results.
 */
export async function importUnderKill(
  cluster: Cluster,
  count: number,
  options: readonly string[],
  tell: (line: string) => void,
): Promise<void> {
  const records = cities(count);
  const file = join(cluster.directory, "cities.ndjson");
  writeNdjson(file, records);
  const importing = cluster.run(["import", "cities", file, "--key", "id", "--json", ...options]);
  let ended = false;
  void importing.then(() => {
    ended = true;
  });
  const killedAt = await reached(file, count / 3, () => ended);
  await cluster.kill("n2");
  const restartedAt = await reached(file, killedAt + count / 5, () => ended);
  await cluster.restart("n2");
  const first = summary(await importing);
  tell(
    `import: ${first.records} records in ${first.seconds} s, ${first.failed} failed; n2 killed after line ${killedAt}, restarted after line ${restartedAt}`,
  );
  deepStrictEqual([first.records, first.failed], [count, 0]);
  await cluster.settled();

  for (const { id, address } of cluster.nodes) {
    const seconds = await readBack(address, records);
    tell(`read back through ${id}: ${count} equal, in ${seconds} s`);
  }

  const exported = await exportAll(cluster, "first.ndjson");
  tell(`export: ${exported.lines.size} keys in ${exported.seconds} s`);
  deepStrictEqual(exported.lines.size, count);
  for (const record of records) deepStrictEqual(exported.lines.get(record.id)?.values, [record]);

  const again = summary(
    await cluster.run(["import", "cities", file, "--key", "id", "--json", ...options]),
  );
  deepStrictEqual([again.records, again.failed], [count, 0]);
  const after = await exportAll(cluster, "second.ndjson");
  deepStrictEqual(after.lines, exported.lines, "the second import changed something");
  tell(
    `second import: ${again.records} records in ${again.seconds} s, and the export is the same, contexts included`,
  );
}

function summary({ code, stdout, stderr }: Awaited<ReturnType<Cluster["run"]>>): Summary {
  deepStrictEqual(code, 0, stderr);
  return JSON.parse(stdout) as Summary;
}

/** Waits until the checkpoint of the import has reached `line`. Resolves to the line that it names. */
async function reached(file: string, line: number, ended: () => boolean): Promise<number> {
  for (;;) {
    if (ended()) throw new Error(`the import ended before line ${line}: take more records`);
    try {
      const { lines } = JSON.parse(readFileSync(`${file}.coterie-import`, "utf8"));
      if (lines >= line) return lines as number;
    } catch {
      // The checkpoint does not exist yet.
    }
    await sleep(20);
  }
}

async function readBack(address: string, records: readonly City[]): Promise<number> {
  const beganMs = Date.now();
  // Connects to this node only, so everything that is read comes through it.
  await using store = await connect(address, { discover: false, timeoutMs: PATIENCE_MS });
  const bucket = store.bucket<City>("cities");
  const reads = await bucket.getMany(
    records.map(({ id }) => id),
    { concurrency: 512 },
  );
  for (const record of records) {
    const read = reads.get(record.id);
    deepStrictEqual(read?.kind === "value" ? read.value : read, record);
  }
  return (Date.now() - beganMs) / 1000;
}

async function exportAll(
  cluster: Cluster,
  name: string,
): Promise<{ lines: Map<string, ExportedLine>; seconds: number }> {
  const file = join(cluster.directory, name);
  const { seconds, records } = summary(await cluster.run(["export", "cities", file, "--json"]));
  const lines = new Map<string, ExportedLine>();
  for (const text of readFileSync(file, "utf8").split("\n")) {
    if (text === "") continue;
    const line = JSON.parse(text) as ExportedLine;
    deepStrictEqual(lines.has(line.key), false, `${line.key} was exported twice`);
    lines.set(line.key, line);
  }
  deepStrictEqual(lines.size, records);
  return { lines, seconds };
}
