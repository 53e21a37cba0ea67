import { execFile } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { connect } from "@coterie/client";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { program } from "../support/coterie-process.ts";
import { eventually, PATIENCE_MS } from "../support/eventually.ts";
import { RealCluster } from "../support/real-cluster.ts";
import { buyAllTickets } from "./ticket-customers.ts";

const root = fileURLToPath(new URL("../..", import.meta.url));

let cluster: RealCluster;
beforeAll(async () => {
  cluster = await RealCluster.start(4, ["--shards", "2"], 3);
});
afterAll(() => cluster.stop());

function start(file: string, ...args: string[]) {
  const env = { ...process.env, COTERIE_CLUSTER: cluster.addresses };
  return promisify(execFile)(file, args, { env, cwd: root, timeout: PATIENCE_MS });
}

const coterie = (line: string) => cluster.run(line.split(" "));

describe("coterie feed", () => {
  const fileOf = (bucket: string) => join(cluster.directory, `${bucket}.cursor`);
  const reading = (bucket: string) => ["feed", "read", bucket, "--cursor-file", fileOf(bucket)];
  const read = (bucket: string) => cluster.run(reading(bucket));

  async function begin(bucket: string): Promise<string> {
    await coterie(`bucket create ${bucket} --mode lww`);
    await coterie(`put ${bucket} before x --w 3`);
    await eventually(async () =>
      expect(await coterie(`feed enable ${bucket} --keep 2h`)).toMatchObject({ code: 0 }),
    );
    const stderr = expect.stringContaining("does not exist, so reading begins now");
    expect(await read(bucket)).toMatchObject({ code: 0, stdout: "", stderr });
    return readFileSync(fileOf(bucket), "utf8");
  }

  test("prints writes and deletes since the last call, until the feed is disabled", async () => {
    await begin("news");
    expect((await coterie("bucket show news")).stdout).toContain("feed keeps 2h");
    await coterie("put news a 007 --group g --w 3");
    expect(JSON.parse((await read("news")).stdout)).toMatchObject({
      group: "g",
      key: "a",
      values: ["007"],
      definition: { mode: "lww" },
    });
    await coterie("delete news before --w 3");
    expect(JSON.parse((await read("news")).stdout)).toMatchObject({ key: "before", values: [] });
    expect(await read("news")).toMatchObject({ code: 0, stdout: "" });
    await coterie("feed disable news");
    const stderr = expect.stringContaining(`delete ${fileOf("news")}`);
    expect(await read("news")).toMatchObject({ code: 2, stderr });
  });

  test("of a linearizable bucket is shown with its settings", async () => {
    for (const line of ["bucket create exact --mode linearizable", "feed enable exact --keep 2h"])
      await eventually(async () => expect(await coterie(line)).toMatchObject({ code: 0 }));
    await eventually(async () =>
      expect((await coterie("bucket show exact")).stdout).toContain("feed keeps 2h"),
    );
  });

  test("takes a cursor file as editors save it, and leaves a damaged one alone", async () => {
    const cursor = (await begin("edited")).trim();
    await coterie("put edited a x --strict");
    const marked = `\ufeff${cursor}\r\n`;
    const wrapped = ` ${cursor.slice(0, 20)}\n${cursor.slice(20)}`;
    for (const content of [marked, Buffer.from(marked, "utf16le"), wrapped]) {
      writeFileSync(fileOf("edited"), content);
      expect((await read("edited")).stdout).toContain('"key":"a"');
    }
    for (const content of ["", "\n", "{}", cursor.slice(0, -4), await begin("other")]) {
      writeFileSync(fileOf("edited"), content);
      const stderr = expect.stringContaining(fileOf("edited"));
      expect(await read("edited")).toMatchObject({ code: 2, stdout: "", stderr });
      expect(readFileSync(fileOf("edited"), "utf8")).toBe(content);
    }
  });

  test("brings the keys of all shards, also in small pages", async () => {
    const cursor = await begin("spread");
    await using store = await connect(cluster.addresses, { timeoutMs: PATIENCE_MS });
    const bucket = store.bucket<number>("spread", { merge: "lww" });
    const keys = Array.from({ length: 60 }, (_, i) => `k${i}`);
    await Promise.all(keys.map((key) => bucket.put(key, 1, { strict: true })));
    const delivered: string[] = [];
    for await (const { entries, caughtUp } of bucket.feed({ cursor, limit: 7 })) {
      expect(entries.length).toBeLessThanOrEqual(7);
      delivered.push(...entries.map(({ key }) => key));
      if (caughtUp) break;
    }
    expect(delivered.sort()).toEqual(keys.sort());
  });

  test("makes no cursor file for a bucket without a feed", async () => {
    await coterie("bucket create plain");
    expect(await read("plain")).toMatchObject({
      code: 2,
      stderr: expect.stringMatching(/no feed/),
    });
    expect(await read("typo")).toMatchObject({ code: 3 });
    expect(existsSync(fileOf("plain"))).toBe(false);
  });

  test("follows, and does not move the cursor over lines that its program has not handled", async () => {
    await begin("piped");
    // The handler takes the first line, and fails at the next.
    const handler = ["sh", "-c", `grep '"key":"a"'`];
    const following = start(program, ...reading("piped"), "--follow", "--", ...handler);
    const ended = expect(following).rejects.toMatchObject({ code: expect.any(Number) });
    const printed = once(following.child.stdout!, "data");
    await coterie("put piped a x --strict");
    expect(String(await printed)).toContain('"key":"a"');
    await coterie("put piped b x --strict");
    await ended;
    expect((await read("piped")).stdout).toContain('"key":"b"');
  });
});

const ENDINGS = {
  "chat-room.ts": `live: 201 of 201 messages
history: 201 messages, back to "hello"
`,
  "job-queue.ts": "200 of 200 jobs are done\n",
  "shop.ts": `4 people want one address, and 1 has it
of 20 orders for 2 of 25 teas, 12 are placed
1 tea is left
`,
};

test("chat, queue, shop and ticket shop lose nothing while nodes are killed and a node joins", {
  tags: "long",
}, async () => {
  const begun = new Set<string>();
  let isOver = false;
  const runs = Object.entries(ENDINGS).map(async ([name, ending]) => {
    while (!isOver) {
      const running = start(process.execPath, "--import", "tsx", join("examples", name));
      running.child.stdout!.once("data", () => begun.add(name));
      expect((await running).stdout.slice(-ending.length)).toBe(ending);
    }
  });
  runs.push(
    buyAllTickets(
      cluster.addresses,
      () => begun.add("tickets"),
      () => isOver,
    ),
  );
  const disturb = async (): Promise<void> => {
    await eventually(() => expect(begun.size).toBe(runs.length));
    await cluster.kill("n1");
    await cluster.restart("n1");
    await cluster.settled();
    const joined = await coterie(`ring join n4 --timeout-ms ${PATIENCE_MS}`);
    expect(joined.code, joined.stderr).toBe(0);
    await cluster.kill("n2");
  };
  const disturbed = disturb().finally(() => {
    isOver = true;
  });
  await Promise.all([disturbed, ...runs]);
});
