import { describe, expect, test } from "vitest";
import { twoGateways } from "./two-gateways.ts";

const world = twoGateways();
const once = (key: string) => ({ "idempotency-key": key });

describe("a request with an Idempotency-Key that comes again at another gateway", () => {
  test("does not undo a later write of a key with siblings", async () => {
    const headers = { ...once("a"), "coterie-context": "unseen" };
    await world.one.send("PUT siblings/keys/k", headers, ["first"]);
    await world.other.send("PUT siblings/keys/k", headers, ["first"]);
    expect((await world.one.send("PUT siblings/keys/k", {}, ["later"])).json.replaced).toBe(1);
    expect((await world.other.send("PUT siblings/keys/k", headers, ["first"])).status).toBe(200);
    expect((await world.one.send("GET siblings/keys/k?level=all")).json).toEqual(["later"]);
  });

  test("does not bring back an item of a set, nor remove one that was added again", async () => {
    const change = (client: "one" | "other", headers: object, body: object) =>
      world[client].send("PATCH types/keys/s", headers, [body]);
    await change("one", once("add"), { add: "milk" });
    await change("one", once("remove"), { remove: "milk" });
    await change("other", once("add"), { add: "milk" });
    expect((await world.one.send("GET types/keys/s")).status).toBe(404);
    await change("one", {}, { add: "milk" });
    await change("other", once("remove"), { remove: "milk" });
    expect((await world.one.send("GET types/keys/s")).json).toEqual(["milk"]);
  });

  test.each(["put", "commit"])(
    "gets the first answer of a %s, until both the key and that gateway have forgotten it",
    async (kind) => {
      const path = `linearizable/keys/${kind}`;
      const overwrite = async (): Promise<number> =>
        (await world.one.send(`PUT ${path}`, {}, ["later"])).json.version;
      const write = (client: "one" | "other", value: number, version: number) =>
        kind === "put"
          ? world[client].send(`PUT ${path}`, { ...once("b"), "if-match": `"${version}"` }, [value])
          : world[client].send("POST linearizable/commit", once("b"), [
              { put: kind, value: [value], ifVersion: version },
              { put: "beside", value },
            ]);
      const begun = await overwrite();
      const first = await write("one", 1, begun);
      const later = await overwrite();
      expect((await write("other", 1, begun)).json.version).toBe(first.json.version);
      expect((await write("other", 2, begun)).status).toBe(412);
      expect((await write("one", 3, later)).status).toBe(200);
      for (let i = 0; i < 9; i++) await overwrite();
      expect((await write("other", 1, begun)).json.version).toBe(first.json.version);
      expect((await write("other", 3, later)).json).toMatchObject({
        status: 409,
        inDoubt: true,
        retryable: false,
      });
      expect((await world.one.send(`GET ${path}`)).json).toEqual(["later"]);
    },
  );
});

test.each([
  ["PUT siblings/keys/no", {}, [1]],
  ["PUT lww/keys/no", {}, [1]],
  ["PUT linearizable/keys/no", {}, [1]],
  ["PUT linearizable/keys/no", { "if-none-match": "*" }, [1]],
  ["POST linearizable/commit", {}, [{ put: "no", value: 1, ifVersion: 0 }]],
  ["PATCH types/keys/no", {}, [{ increment: 1 }]],
  ["PATCH types/keys/no", {}, [{ set: 1 }]],
  ["DELETE lww?confirm=lww", {}, undefined],
  ["POST /v1/locks/no", {}, undefined],
])("%s with %j refuses an Idempotency-Key that it cannot honour", async (line, headers, body) => {
  expect((await world.one.send(line, { ...once("c"), ...headers }, body)).json.code).toBe(
    "NOT_IDEMPOTENT",
  );
  const bucket = / (\w+)/.exec(line)?.[1];
  expect(
    (await world.one.send(bucket ? `GET ${bucket}/keys/no` : "GET /v1/locks/no")).json.code,
  ).toBe("NOT_FOUND");
});

test("a write in doubt is retryable only with an Idempotency-Key, and its retry leaves one value", async () => {
  const { cluster } = world;
  const alone = await world.start({ store: await cluster.via("a") });
  const put = (client: typeof alone, key: string, more: object, timeout: string) =>
    client.send(
      `PUT siblings/keys/${key}?timeout=${timeout}`,
      { "coterie-context": "unseen", ...more },
      [1],
    );
  cluster.partition(["a"], ["b", "c"]);
  const [plain, keyed] = await Promise.all([
    put(alone, "plain", {}, "500ms"),
    put(alone, "keyed", once("d"), "500ms"),
  ]);
  cluster.heal();
  expect(plain.json).toMatchObject({
    status: 504,
    inDoubt: true,
    retryable: false,
    detail: expect.stringMatching(/read the key/),
  });
  expect(keyed.json).toMatchObject({ status: 504, inDoubt: true, retryable: true });
  expect((await put(world.other, "keyed", once("d"), "20s")).status).toBe(200);
  expect((await world.one.send("GET siblings/keys/keyed?level=all&timeout=20s")).json).toEqual([1]);
});

test("a linearizable write without a condition reads the version that it replaces", async () => {
  const { cluster } = world;
  const alone = await world.start({ store: await cluster.via("a") });
  const put = (timeout: string) =>
    alone.send(`PUT linearizable/keys/blind?timeout=${timeout}`, {}, [1]);
  expect((await put("20s")).status).toBe(200);
  cluster.partition(["a"], ["b", "c"]);
  const { json } = await put("500ms");
  cluster.heal();
  expect(json).toMatchObject({ code: "UNAVAILABLE", inDoubt: false });
});

describe("locks", () => {
  test("a lock is renewed and released at any gateway, and excludes the SDK's", async () => {
    const { store } = world.cluster;
    const { token } = (await world.one.send("POST /v1/locks/a/job?ttl=1m&about=python")).json;
    await expect(store.lock("a/job", { waitMs: 0 })).rejects.toThrow(/python holds/);
    expect((await world.other.send(`PUT /v1/locks/a/job?token=${token}`)).json).toEqual({
      token,
      validMs: 54_000,
    });
    expect((await world.other.send(`DELETE /v1/locks/a/job?token=${token}`)).json).toEqual({
      released: true,
    });
    await using lock = await store.lock("a/job", { waitMs: 0, about: "node", ttlMs: 60_000 });
    expect((await world.one.send("POST /v1/locks/a/job")).json).toMatchObject({
      status: 423,
      retryable: true,
    });
    expect((await world.one.send(`PUT /v1/locks/a/job?token=${token}`)).json.code).toBe(
      "LOCK_LOST",
    );
    expect((await world.one.send(`DELETE /v1/locks/a/job?token=${token}`)).json).toEqual({
      released: false,
    });
    expect((await world.one.send("GET /v1/locks/a/job")).json).toEqual({
      token: lock.token,
      about: "node",
      overdue: false,
    });
  });

  test("a lock ends when its holder stops renewing, and its token is fenced", async () => {
    const old = (await world.one.send("POST /v1/locks/short?ttl=1s&timeout=20s")).json;
    const next = (await world.other.send("POST /v1/locks/short?wait=30s")).json;
    const write = ({ token }: { token: number }) =>
      world.one.send(`PUT linearizable/keys/report?fence=${token}`, {}, [token]);
    expect((await write(next)).status).toBe(200);
    expect((await write(old)).json).toMatchObject({ status: 409, code: "FENCED" });
  });

  test("a client that leaves while it waits does not get the lock", async () => {
    const { store } = world.cluster;
    const waiters = async () =>
      (await store.rawBucket("locks").get(".waiters/left")).siblings.length;
    const lock = await store.lock("left", { ttlMs: 60_000 });
    const leaving = new AbortController();
    const waiting = fetch(`${world.one.gateway.url}/v1/locks/left?wait=1m`, {
      method: "POST",
      signal: leaving.signal,
    });
    await expect.poll(waiters, { timeout: 20_000 }).toBe(1);
    leaving.abort();
    await expect(waiting).rejects.toThrow();
    await expect.poll(waiters, { timeout: 20_000 }).toBe(0);
    await lock.release();
    expect((await world.one.send("GET /v1/locks/left")).status).toBe(404);
  });
});
