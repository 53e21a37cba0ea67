import { connect } from "@coterie/client";
import { afterAll, beforeAll, expect, test } from "vitest";
import { coterie } from "../../support/coterie-process.ts";
import { eventually, PATIENCE_MS } from "../../support/eventually.ts";
import { MemoryCluster } from "../../support/memory-cluster.ts";

/** The largest limit that can be set. */
const VALUE_BYTES_MAX = 4 << 20;
/** There is only one node, and it may be slow. */
const WRITE = { w: 1, timeoutMs: 60_000 };
const READ = { r: 1, timeoutMs: 60_000 };

let cluster: MemoryCluster;

beforeAll(async () => {
  cluster = await MemoryCluster.start(1, { valueBytesMax: VALUE_BYTES_MAX });
});

afterAll(() => cluster.stop());

test("siblings that are too large for one answer are read by SDK and command line, and resolved", async () => {
  await using store = await cluster.connect();
  const files = store.bucket<string>("files");
  for (const name of ["a", "b"]) {
    // With its quotes, the value is as long as it may be.
    const value = name.padEnd(VALUE_BYTES_MAX - 2, ".");
    await files.put("large", value, "unseen", WRITE);
  }
  const shown = await cluster.run([
    "get",
    "files",
    "large",
    "--json",
    "--r",
    "1",
    "--timeout-ms",
    "60000",
  ]);
  expect(JSON.parse(shown.stdout).values).toHaveLength(2);
  const read = await files.get("large", READ);
  const siblings = read.kind === "siblings" ? read.siblings : [];
  expect(siblings.map((value) => value.slice(0, 2)).sort()).toEqual(["a.", "b."]);
  await files.put("large", "settled", read, WRITE);
  expect(await files.get("large", READ)).toMatchObject({ kind: "value", value: "settled" });
});

/** The tests of `@coterie/testing` cover copies, hints and read repair. */
test("siblings that are too large for one message reach a node that gains them, and one that has lost its disk", async () => {
  const four = await MemoryCluster.start(4, { valueBytesMax: VALUE_BYTES_MAX, owners: 3 });
  try {
    // One coordinator: a hedge to another one could leave a hint, which would bring the row to n4 by itself.
    const options = { discover: false, timeoutMs: PATIENCE_MS };
    await using store = await connect(four.node("n3").address, options);
    for (const name of ["a", "b"]) {
      const value = name.padEnd(VALUE_BYTES_MAX - 2, ".");
      await store.bucket<string>("files").put("large", value, "unseen", { w: 3, strict: true });
    }
    // Nobody reads the key, so read repair cannot help. And n1 is gone before it could hand over its leftovers.
    await four.end("n1");
    // Without a limit of its own, copying pauses on a busy machine.
    const replace = ["ring", "replace", "n1", "n4", "--throttle", "100MB"];
    await eventually(async () => expect(await four.run(replace)).toMatchObject({ code: 0 }));
    const expectRowAt = async (id: string): Promise<void> => {
      const status = await four.run(["status", "--json", "--cluster", four.node(id).address]);
      const { nodes } = JSON.parse(status.stdout);
      const whole = { id, rows: 1, recoveringPartitions: 0 };
      expect(nodes).toContainEqual(expect.objectContaining(whole));
    };
    await expectRowAt("n4");
    await four.end("n3");
    four.wipe("n3");
    await four.restart("n3");
    await eventually(() => expectRowAt("n3"));
    await four.kill("n2", "n4");
    const read = await store.bucket<string>("files").get("large", READ);
    const siblings = read.kind === "siblings" ? read.siblings : [];
    expect(siblings.map((value) => [value[0], value.length]).sort()).toEqual([
      ["a", VALUE_BYTES_MAX - 2],
      ["b", VALUE_BYTES_MAX - 2],
    ]);
  } finally {
    await four.stop();
  }
});

test("a setting that no message carries is refused with the largest that is taken", async () => {
  const size = `${VALUE_BYTES_MAX + 1}`;
  const { stderr, code } = await coterie(["node", "--print-config", "--value-bytes-max", size]);
  expect(code).not.toBe(0);
  expect(stderr).toContain(`${VALUE_BYTES_MAX}`);
});
