import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import { eventually } from "../support/eventually.ts";
import { MemoryCluster } from "../support/memory-cluster.ts";

const root = fileURLToPath(new URL("../..", import.meta.url));

/** Saves a program of the manual in examples/, where the packages can be imported. */
function save(name: string): string {
  const page = readFileSync(join(root, "docs/data-modelling.md"), "utf8");
  const [, block] = /^```ts\n([\s\S]*?)^```/m.exec(page.split(`Save the ${name} as`)[1]!)!;
  const file = join(root, "examples", `.readme-${name}-${process.pid}.ts`);
  writeFileSync(file, block!);
  onTestFinished(() => rmSync(file));
  return file;
}

test("the workers of the manual's job queue finish all jobs although one of them is killed", async () => {
  const cluster = await MemoryCluster.start();
  onTestFinished(() => cluster.stop());
  const start = (file: string) => {
    const child = spawn(process.execPath, ["--import", "tsx", file], {
      cwd: root,
      env: { ...process.env, COTERIE_CLUSTER: cluster.addresses },
      stdio: ["ignore", "pipe", "inherit"],
    });
    onTestFinished(() => void child.kill("SIGKILL"));
    return child;
  };

  const lines: string[] = [];
  for (const worker of Array<string>(3).fill(save("worker")).map(start)) {
    createInterface(worker.stdout).on("line", (line) => {
      if (lines.length === 0) worker.kill("SIGKILL");
      lines.push(line);
    });
  }
  expect(await once(start(save("producer")), "exit")).toEqual([0, null]);

  await using store = await cluster.connect();
  const queue = store.bucket<string>("jobs", { merge: "lww" }).group("mail");
  await eventually(() => expect(new Set(lines).size).toBe(20));
  await eventually(async () => expect((await queue.range({ strict: true })).entries).toEqual([]));
  // Only the job of the killed worker has started twice.
  expect(lines.filter((line, index) => lines.indexOf(line) !== index)).toEqual([lines[0]]);
});
