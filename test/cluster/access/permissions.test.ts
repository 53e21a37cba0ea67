import { once } from "node:events";
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { request } from "node:https";
import { join } from "node:path";
import type { TLSSocket } from "node:tls";
import { type CoterieError, connect, counter, type Store, set } from "@coterie/client";
import { encodeUtf8 } from "@coterie/core";
import { adminClient, DialCredentials, kvClient, OwnCertificates } from "@coterie/transport-grpc";
import { CommitKey_Action as Action, AdminService, Error_Code } from "@coterie/wire";
import { afterAll, beforeAll, expect, test } from "vitest";
import { CoterieProcess } from "../../support/coterie-process.ts";
import { eventually, PATIENCE_MS } from "../../support/eventually.ts";
import { RealCluster } from "../../support/real-cluster.ts";

let cluster: RealCluster;
const tlsOf = (user: string) => ({ cert: join(cluster.directory, "certs", `${user}.crt`) });
const sessionOf = (user: string) =>
  connect(cluster.addresses, { tls: tlsOf(user), timeoutMs: PATIENCE_MS });
const grpcOf = (user: string) =>
  [
    cluster.node("n1").address,
    { credentials: new DialCredentials(new OwnCertificates(tlsOf(user))), timeoutMs: PATIENCE_MS },
  ] as const;

beforeAll(async () => {
  cluster = await RealCluster.start(1);
  const certs = join(cluster.directory, "certs");
  for (const words of [
    "bucket create carts --n 1",
    "bucket create tags --n 1 --mode types",
    "bucket create bank --n 1 --mode linearizable",
    ...[
      "ca --cluster-name shop",
      "node n1",
      "client admin --admin",
      "client reader",
      "client writer",
      "client mailer",
      "client mover",
      "client loader",
    ].map((each) => `certs ${each} --dir ${certs}`),
  ]) {
    const { code, stderr } = await cluster.run(words.split(" "));
    expect(code, stderr).toBe(0);
  }
  await cluster.end("n1");
  cluster.certificates = certs;
  await cluster.restart("n1");
  await cluster.changeUser("set", "reader", "--read", "*", "--tls-cert", tlsOf("admin").cert);
  await cluster.changeUser("set", "writer", "--write", "*", "--tls-cert", tlsOf("admin").cert);
});
afterAll(() => cluster.stop());

const inSession = {
  get: (store: Store) => store.bucket("carts").get("k"),
  put: (store: Store) => store.bucket("carts").put("k", 1, "unseen"),
  update: (store: Store) => store.bucket("tags", { type: set<string>() }).add("k", "a"),
};

test.each([
  ["reader", "get", false],
  ["reader", "put", true],
  ["reader", "update", true],
  ["writer", "get", true],
  ["writer", "put", false],
  ["writer", "update", false],
] as const)(
  "over a session and over plain gRPC, a %s's %s is forbidden: %s",
  async (user, method, isForbidden) => {
    await using store = await sessionOf(user);
    const ofSession = await inSession[method](store).then(
      () => "ok",
      ({ code }: CoterieError) => code,
    );
    const client = kvClient(...grpcOf(user));
    const key = encodeUtf8("other");
    const changes = [{ act: { case: "add", value: encodeUtf8('"a"') } } as const];
    const result = await (method === "update"
      ? client.update({ bucket: "tags", key, changes })
      : client[method]({ bucket: "carts", key }));
    client.close();
    const ofGrpc = result.type === "ok" ? "ok" : Error_Code[result.error.code];
    expect([ofSession, ofGrpc]).toEqual(Array(2).fill(isForbidden ? "FORBIDDEN" : "ok"));
  },
);

test.each([
  ["reader", "FORBIDDEN"],
  ["writer", "FORBIDDEN"],
  ["admin", "ok"],
])("an increment needs both permissions, so that of the %s is %s", async (user, expected) => {
  await using store = await sessionOf(user);
  const ofSession = await store
    .rawBucket("bank")
    .increment("n")
    .then(
      () => "ok",
      ({ code }: CoterieError) => code,
    );
  const client = kvClient(...grpcOf(user));
  const result = await client.increment({ bucket: "bank", key: encodeUtf8("n") });
  client.close();
  const ofGrpc = result.type === "ok" ? "ok" : Error_Code[result.error.code];
  expect([ofSession, ofGrpc]).toEqual([expected, expected]);
});

test("each write of a WriteMany needs its own permission", async () => {
  await cluster.changeUser("set", "loader", "--write", "bank", "--tls-cert", tlsOf("admin").cert);
  const key = encodeUtf8("paged");
  const writes = ["carts", "bank"].map((bucket) => ({
    write: { case: "put", value: { bucket, key } } as const,
  }));
  const client = kvClient(...grpcOf("loader"));
  const result = await client.writeMany({ writes });
  client.close();
  const forbidden = { outcome: { case: "error", value: { code: Error_Code.FORBIDDEN } } };
  expect(result).toMatchObject({
    response: { outcomes: [forbidden, { outcome: { case: "put" } }] },
  });
  await using reader = await sessionOf("reader");
  expect((await reader.rawBucket("carts").get(key)).siblings).toEqual([]);
  expect((await reader.rawBucket("bank").get(key)).siblings).toHaveLength(1);
});

test("a reader is told what a consumer and a new index need, and goes on reading", async () => {
  const warnings: string[] = [];
  const onWarning = (sentence: string): void => void warnings.push(sentence);
  const options = { tls: tlsOf("reader"), timeoutMs: PATIENCE_MS, onWarning };
  await using reader = await connect(cluster.addresses, options);
  const carts = reader.bucket("carts", { indexes: { byUser: ["user"] } });
  const saying = (words: string) => ({
    code: "FORBIDDEN",
    message: expect.stringContaining(words),
  });
  await carts.get("k");
  const command = "coterie index add carts byUser user";
  await expect(carts.index("byUser").range()).rejects.toMatchObject(saying(command));
  expect(warnings).toEqual([expect.stringContaining(command)]);
  await expect(carts.consume("copy", () => {})).rejects.toMatchObject(
    saying('writes bucket "locks"'),
  );
});

test("a consumer needs no admin permission once its bucket has a feed", async () => {
  const asAdmin = ["--tls-cert", tlsOf("admin").cert];
  await cluster.changeUser(
    "set",
    "mailer",
    "--read",
    "mails,locks",
    "--write",
    "locks",
    ...asAdmin,
  );
  await using admin = await sessionOf("admin");
  await using mailer = await sessionOf("mailer");
  const mails = admin.bucket("mails", { mode: "lww", definition: { n: 1 } });
  await mails.put("k", 1);
  const consume = () => {
    const stop = new AbortController();
    return mailer
      .bucket("mails", { mode: "lww" })
      .consume("m", ({ key }) => stop.abort(key), { signal: stop.signal })
      .then(() => stop.signal.reason);
  };
  await expect(consume()).rejects.toThrow("coterie feed enable mails");
  await mails.enableFeed();
  expect(await consume()).toBe("k");
  for (const [user, consumers] of [
    ["mailer", [{ name: "m" }]],
    ["writer", []],
  ] as const) {
    const client = adminClient(...grpcOf(user));
    await eventually(async () =>
      expect(await client.listConsumers({ recent: true })).toMatchObject({
        response: { consumers },
      }),
    );
    client.close();
  }
});

test("a user who may only write can count, and is not told the value", async () => {
  await using writer = await sessionOf("writer");
  const counted = await writer.bucket("tags", { type: counter() }).increment("n");
  expect(() => counted.value).toThrow("permission to read");
  const client = kvClient(...grpcOf("admin"));
  const changes = [{ act: { case: "increment", value: 1 } } as const];
  const request = { bucket: "tags", key: encodeUtf8("n"), changes, wantValue: true };
  expect(await client.update(request)).toMatchObject({ response: { value: "2" } });
  client.close();
});

test("a gateway with HTTPS and a token has the permissions of its user, and takes a renewed certificate", async () => {
  const file = (name: string) => join(cluster.directory, "certs", name);
  const install = (name: string) => {
    for (const ending of ["crt", "key"])
      copyFileSync(file(`${name}.${ending}`), file(`api.${ending}`));
  };
  install("n1");
  writeFileSync(file("tokens"), "\ufeff0123456789abcdef\r\n");
  const flags = {
    "tls-cert": "reader.crt",
    "https-cert": "api.crt",
    "https-key": "api.key",
    "token-file": "tokens",
  };
  const gateway = new CoterieProcess([
    ...["http", "--cluster", cluster.addresses, "--listen", "127.0.0.1:0"],
    ...Object.entries(flags).flatMap(([flag, name]) => [`--${flag}`, file(name)]),
  ]);
  const url = await gateway.firstLine();
  const send = async (
    method: string,
    token = "0123456789abcdef",
    path = "keys/none",
    body = "",
  ) => {
    const tls = {
      ca: readFileSync(file("ca.crt")),
      checkServerIdentity: () => undefined,
      agent: false,
    };
    const sent = request(`${url}/v1/buckets/bank/${path}`, {
      method,
      headers: { authorization: `Bearer ${token}` },
      ...tls,
    });
    const [response] = (await once(sent.end(body), "response")) as [IncomingMessage];
    const serial = (response.socket as TLSSocket).getPeerCertificate().serialNumber;
    return { status: response.resume().statusCode, serial };
  };
  const answers = [await send("GET"), await send("PUT"), await send("GET", "wrong")];
  expect(answers.map(({ status }) => status)).toEqual([404, 403, 401]);
  const many = [
    await send("POST", undefined, "read", '[{"key":"none"}]'),
    await send("POST", undefined, "write", '[{"delete":"none"}]'),
    await send("POST", "wrong", "clear?prefix=none"),
  ];
  expect(many.map(({ status }) => status)).toEqual([200, 403, 401]);
  await cluster.run(["certs", "node", "n2", "--dir", file("")]);
  install("n2");
  await eventually(async () => expect((await send("GET")).serial).not.toBe(answers[0]!.serial));
  gateway.signal("SIGTERM");
  expect((await gateway.finished).code).toBe(0);
});

test("a request that is refused is not executed", async () => {
  const client = kvClient(...grpcOf("reader"));
  const request = { bucket: "carts", key: encodeUtf8("refused") };
  await client.put(request);
  expect(await client.get(request)).toMatchObject({ response: { siblings: [] } });
  client.close();
});

test("a commit needs the permission to write if it writes any key, and otherwise that to read", async () => {
  const { CHECK, PUT, DELETE, READ } = Action;
  const NEWER = 9 as Action;
  const cases = [
    ["reader", [READ, CHECK], "ok"],
    ["reader", [CHECK, PUT], "FORBIDDEN"],
    ["reader", [READ, DELETE], "FORBIDDEN"],
    ["reader", [READ, NEWER], "INVALID"],
    ["writer", [READ, CHECK], "FORBIDDEN"],
    ["writer", [PUT, READ], "INVALID"],
    ["writer", [CHECK, PUT], "ok"],
  ] as const;
  for (const [user, actions, expected] of cases) {
    const client = kvClient(...grpcOf(user));
    // Each case needs absent keys, so it also shows that none before it has written.
    const keys = actions.map((action, i) => ({ action, key: encodeUtf8(`k${i}`), ifVersion: 0 }));
    const result = await client.commit({ bucket: "bank", keys });
    client.close();
    const code = result.type === "ok" ? "ok" : Error_Code[result.error.code];
    expect(code, `${user} ${actions}`).toBe(expected);
  }
  await using reader = await sessionOf("reader");
  const bank = reader.bucket("bank", { mode: "linearizable", encoding: "bytes" });
  const both = await bank.transact((tx) => Promise.all([tx.get("k0"), tx.get("k1")]));
  expect(both.map((value) => value?.length)).toEqual([undefined, 0]);
  await expect(bank.transact((tx) => tx.delete("k1"))).rejects.toMatchObject({ code: "FORBIDDEN" });
  expect(cluster.log("n1")).not.toContain('"Commit"');
});

test("of the operators' calls, a reader may make only those that show something", async () => {
  const client = adminClient(...grpcOf("reader"));
  const allowed = [];
  for (const { localName } of AdminService.methods) {
    const result = await client[localName as "getStatus"]({});
    if (result.type === "ok" || result.error.code !== Error_Code.FORBIDDEN) allowed.push(localName);
  }
  client.close();
  expect(allowed.sort().join(" ")).toBe(
    "explainKey getRepair getRing getRingChange getStatus getTop listBuckets listConsumers showBucket",
  );
});

test("a new bucket is in the audit log, whichever transport asked for it", async () => {
  await using store = await sessionOf("admin");
  await store.bucket("cache", { merge: "lww", definition: { n: 1 } }).put("k", 1);
  await cluster.run(["bucket", "create", "plans", "--n", "1", "--tls-cert", tlsOf("admin").cert]);
  await eventually(() => {
    expect(cluster.log("n1")).toMatch(/user admin.*"Define".*cache/);
    expect(cluster.log("n1")).toMatch(/user admin.*"CreateBucket".*plans/);
  });
});

test("only an administrator of a bucket changes or drops it, and both are in the audit log", async () => {
  await using writer = await sessionOf("writer");
  await using admin = await sessionOf("admin");
  await admin.bucket("old", { definition: { n: 1 } }).get("k");
  await expect(writer.alterBucket("old", { ttlMs: 1 })).rejects.toMatchObject({
    code: "FORBIDDEN",
  });
  await expect(writer.dropBucket("old")).rejects.toMatchObject({ code: "FORBIDDEN" });
  await admin.alterBucket("old", { ttlMs: 1 });
  await admin.dropBucket("old");
  await eventually(() => {
    expect(cluster.log("n1")).toMatch(/user admin.*"AlterBucket".*old/);
    expect(cluster.log("n1")).toMatch(/user admin.*"DropBucket".*old.*generation/);
  });
});

test("an administrator enables a feed, which is audited, and only readers follow it", async () => {
  const bucket = "carts";
  const [admin, noAdmin] = [adminClient(...grpcOf("admin")), adminClient(...grpcOf("writer"))];
  const [reader, writer] = [kvClient(...grpcOf("reader")), kvClient(...grpcOf("writer"))];
  const results = [
    await noAdmin.setFeed({ bucket, enabled: true }),
    await admin.setFeed({ bucket, enabled: true }),
    await writer.readFeed({ bucket, fromNow: true }),
    await reader.readFeed({ bucket, fromNow: true }),
  ];
  for (const client of [admin, noAdmin, reader, writer]) client.close();
  const codes = results.map((each) => (each.type === "ok" ? "ok" : Error_Code[each.error.code]));
  expect(codes).toEqual(["FORBIDDEN", "ok", "FORBIDDEN", "ok"]);
  await eventually(() => expect(cluster.log("n1")).toMatch(/user admin.*"SetFeed".*carts/));
});

test("only an administrator changes the indexes of a bucket, and only readers query them", async () => {
  const indexes = [{ name: "byOwner", fields: ["owner"] }];
  const [admin, noAdmin] = [adminClient(...grpcOf("admin")), adminClient(...grpcOf("writer"))];
  const [reader, writer] = [kvClient(...grpcOf("reader")), kvClient(...grpcOf("writer"))];
  const query = { bucket: "pets", index: "byOwner" };
  const results = [
    await noAdmin.createBucket({ bucket: { name: "pets", n: 1 } }),
    await noAdmin.createBucket({ bucket: { name: "pets", n: 1, indexes } }),
    await noAdmin.alterBucket({ name: "pets", addIndexes: indexes }),
    await admin.createBucket({ bucket: { name: "pets", n: 1, indexes } }),
    await noAdmin.createBucket({ bucket: { name: "pets", n: 1, indexes } }),
    await noAdmin.alterBucket({ name: "pets", dropIndexes: ["byOwner"] }),
    await writer.queryIndex(query),
  ];
  await eventually(async () =>
    expect(await reader.queryIndex(query)).toMatchObject({ type: "ok" }),
  );
  for (const client of [admin, noAdmin, reader, writer]) client.close();
  const codes = results.map((each) => (each.type === "ok" ? "ok" : Error_Code[each.error.code]));
  expect(codes).toEqual(["ok", "FORBIDDEN", "FORBIDDEN", "ok", "ok", "FORBIDDEN", "FORBIDDEN"]);
});

test("only readers list a bucket, count its keys or list its groups", async () => {
  const [reader, writer] = [kvClient(...grpcOf("reader")), kvClient(...grpcOf("writer"))];
  for (const kind of [{}, { countOnly: true }, { groupsOnly: true }]) {
    const request = { bucket: "carts", ...kind };
    expect(await reader.list(request)).toMatchObject({ type: "ok" });
    expect(await writer.list(request)).toMatchObject({ error: { code: Error_Code.FORBIDDEN } });
  }
  for (const client of [reader, writer]) client.close();
});

test("top shows keys as text, and only to a user who may read their bucket", async () => {
  const top = async (user: string, ...flags: string[]) =>
    (await cluster.run(["top", "--limit", "100", "--tls-cert", tlsOf(user).cert, ...flags])).stdout;
  const client = kvClient(...grpcOf("writer"));
  await client.put({ bucket: "carts", key: encodeUtf8("secret\n\u001b[31m\u202e") });
  await client.put({
    bucket: "carts",
    groupedKey: { group: encodeUtf8("secrets"), key: Uint8Array.of(255) },
  });
  client.close();
  const [shown, json, hidden] = await Promise.all([
    top("reader"),
    top("reader", "--json"),
    top("writer"),
  ]);
  expect(shown).toContain('key "secret\\n\\u001b[31m\\u202e"');
  expect(shown).toContain('key base64:/w== in group "secrets"');
  expect(JSON.parse(json).writes.keys).toContainEqual(
    expect.objectContaining({ group: "secrets", key: { base64: "/w==" }, requests: 1 }),
  );
  expect(hidden).toContain("that you may not read");
  expect(hidden).not.toMatch(/secret|carts/);
});

// After the test of `top`, which would no longer count single writes beside so many.
test("a user who may only write can put and delete lists of linearizable keys", async () => {
  await using writer = await sessionOf("writer");
  const bank = writer.bucket("bank", { mode: "linearizable" }).group("listed");
  const entries = Array.from({ length: 100 }, (_, i) => ({ key: `${i}`, value: i }));
  expect(await bank.putMany(entries)).toHaveLength(100);
  expect(await bank.deleteMany(entries)).toHaveLength(100);
});

test("who may use only one bucket imports the newest change of DynamoDB into it, and hears of the limit", async () => {
  const permissions = ["--read", "carts", "--write", "carts"];
  await cluster.changeUser("set", "mover", ...permissions, "--tls-cert", tlsOf("admin").cert);
  const file = join(cluster.directory, "changes.json");
  const Keys = { id: { S: "moved" } };
  const changes = ["2", "1"].map((N) => ({
    Metadata: { WriteTimestampMicros: { N } },
    Keys,
    NewImage: { ...Keys, n: { N } },
  }));
  writeFileSync(file, JSON.stringify(changes));
  const run = (...words: string[]) => cluster.run([...words, "--tls-cert", tlsOf("mover").cert]);
  const { code, stderr } = await run(
    "import",
    "carts",
    file,
    "--dynamodb",
    "--key=id",
    "--replace",
  );
  expect([code, stderr]).toEqual([0, expect.stringContaining("only within this run")]);
  expect(JSON.parse((await run("get", "carts", "moved")).stdout)).toEqual({ id: "moved", n: 2 });
});

test("who may only read exports a linearizable bucket if parts of transactions are accepted", async () => {
  await cluster.run(["put", "bank", "exported", "1", "--tls-cert", tlsOf("admin").cert]);
  const words = ["export", "bank", "--tls-cert", tlsOf("reader").cert];
  const refused = await cluster.run(words);
  expect(refused).toMatchObject({ code: 4, stdout: "" });
  expect(refused.stderr).toMatch(/no permission for backups.*add --no-snapshot/);
  expect((await cluster.run([...words, "--no-snapshot"])).stdout).toContain('"key":"exported"');
});
