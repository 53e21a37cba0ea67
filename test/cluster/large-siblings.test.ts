import { afterAll, beforeAll, expect, test } from "vitest";
import { coterie } from "../support/coterie-process.ts";
import { RealCluster } from "../support/real-cluster.ts";

/** The largest limit that can be set. */
const VALUE_BYTES_MAX = 4 << 20;
/** There is only one node, and it may be slow. */
const WRITE = { w: 1, timeoutMs: 60_000 };
const READ = { r: 1, timeoutMs: 60_000 };

let cluster: RealCluster;

beforeAll(async () => {
  cluster = await RealCluster.start(1, ["--value-bytes-max", `${VALUE_BYTES_MAX}`]);
});

afterAll(() => cluster.stop());

/** The tests of `@coterie/testing` cover how such siblings are sent between nodes. */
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

test("a setting that no message carries is refused with the largest that is taken", async () => {
  const size = `${VALUE_BYTES_MAX + 1}`;
  const { stderr, code } = await coterie(["node", "--print-config", "--value-bytes-max", size]);
  expect(code).not.toBe(0);
  expect(stderr).toContain(`${VALUE_BYTES_MAX}`);
});
