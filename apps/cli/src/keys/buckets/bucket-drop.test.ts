import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { askScriptedNode } from "../../../test/ask-scripted-node.ts";

test.each([
  { typed: "carts\r\n", code: 0, dropped: [4] },
  { typed: "yes\n", code: 2, dropped: [] },
  { typed: "", code: 2, dropped: [] },
])(
  "at a terminal, only the bucket's name confirms a drop: $typed",
  async ({ typed, ...expected }) => {
    const dropped: unknown[] = [];
    const { code } = await askScriptedNode(
      ["bucket", "drop", "carts"],
      {
        dropBucket: async ({ name, lookUp, generation }) => {
          if (!lookUp) dropped.push(generation);
          return { bucket: { name, generation: 4 } };
        },
      },
      typed,
    );
    expect({ code, dropped }).toEqual(expected);
  },
);

test("a backup notes the buckets that were dropped while it ran", async () => {
  const parent = mkdtempSync(join(tmpdir(), "coterie-"));
  onTestFinished(() => rmSync(parent, { recursive: true }));
  const directory = join(parent, "backup");
  const kept = { name: "kept", generation: 2 };
  const later = [kept, { name: "emptied", generation: 1 }];
  await askScriptedNode(["backup", "--whole-cluster", directory], {
    planClusterBackup: async () => ({
      partitions: 1,
      buckets: [kept, { name: "emptied" }, { name: "gone" }],
    }),
    listUsers: async () => ({}),
    readClusterBackup: async () => ({ nextPartition: 1, epoch: 1, buckets: later }),
    listBuckets: async () => ({ buckets: later, dropped: ["gone"] }),
  });
  const facts = JSON.parse(readFileSync(join(directory, "backup.json"), "utf8"));
  expect(facts.droppedBuckets).toEqual(["emptied", "gone"]);
  // Release 0.2.0 could not read a bucket with a generation.
  expect(facts.buckets).toContainEqual({ name: "kept" });
});

test.each([
  ["carts", "bucket set --help"],
  ["carts --ttl 1h --no-ttl", "--ttl cannot be used with --no-ttl"],
  ["carts --no-ttl --ttl 1h", "--ttl cannot be used with --no-ttl"],
])("bucket set %s is wrong usage", async (words, advice) => {
  const ran = await askScriptedNode(["bucket", "set", ...words.split(" ")], {});
  expect(ran).toMatchObject({ code: 2, stderr: expect.stringContaining(advice) });
});
