// One team's data is marked. Other users make every call, route and command, and nobody may meet a mark.
import {
  create,
  type DescMessage,
  type DescMethod,
  type Message,
  toBinary,
} from "@bufbuild/protobuf";
import { counter, type Store } from "@coterie/client";
import { encodeUtf8, systemClock, systemRandom, systemTimers } from "@coterie/core";
import { freePorts } from "@coterie/local-cluster";
import { PeerLink } from "@coterie/peer-session";
import { adminClient, GrpcDialer, kvClient, type UnaryResult } from "@coterie/transport-grpc";
import {
  AdminService,
  type ClientCall,
  ClientCallSchema,
  type ClientHello,
  ClientHelloSchema,
  type ClientReply,
  ClientReplySchema,
  KvService,
  type ServerHello,
} from "@coterie/wire";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { CoterieProcess } from "../../support/coterie-process.ts";
import { eventually } from "../../support/eventually.ts";
import { everyCommand } from "../../support/every-command.ts";
import { RealCluster } from "../../support/real-cluster.ts";
import { Teams } from "../../support/teams.ts";
import { TraceReceiver } from "../../support/trace-receiver.ts";

/** In keys, groups and values. Not even the operator's logs, traces and metrics may have it. */
const DATA = "zebra";
const NUMBER = 91_827_364;
/** In the names of a bucket, an index, a consumer and a lock. The operator sees these. */
const NAME = "okapi";
const PLACE = "consumer/staff/payroll:place";
const OWN = "--admin own --read locks/own-*,elections/own-* --write locks/own-*";
const USERS = {
  unknown: "",
  reader: "--read own",
  writer: "--write staff,staff-bank,staff-counts",
  team: OWN,
  "old-team": "--admin own,locks",
  spy: "--read *",
};
const BUCKETS = ["staff", "staff-bank", "staff-counts", "locks", "elections", "own"];
/** These run until they are stopped, or take long. They make the same calls as others. */
const ENDLESS = [
  "watch",
  "feed follow",
  "console",
  "http",
  "bench",
  "lock",
  "init",
  "upgrade finalize",
];

let cluster: RealCluster;
let teams: Teams;
let admin: Store;
let statusAddress: string;
const receiver = new TraceReceiver();

/** The marks in these bytes, also as hexadecimal digits or within base64. */
function marksIn(said: Uint8Array | string, marks: string[]): string[] {
  const text = Buffer.from(said).toString("latin1");
  const decoded = (text.match(/[\w+/-]{8,}/g) ?? []).map((word) =>
    Buffer.from(word, "base64").toString("latin1"),
  );
  const all = [text, ...decoded].join("\n");
  return marks.filter(
    (mark) => all.includes(mark) || all.includes(Buffer.from(mark).toString("hex")),
  );
}

/** A user with a permission for the whole bucket of the locks may know their names. */
const marksFor = (user: string) => [
  DATA,
  `${NUMBER}`,
  `${NAME}-team`,
  ...(user === "old-team" ? [] : [`${NAME}-lock`]),
];

beforeAll(async () => {
  process.env["OTEL_EXPORTER_OTLP_ENDPOINT"] = await receiver.listen();
  process.env["OTEL_BSP_SCHEDULE_DELAY"] = "100";
  statusAddress = `127.0.0.1:${(await freePorts(1))[0]}`;
  cluster = await RealCluster.start(1, [
    ...["--partitions", "4", "--replicas-default", "1", "--status-listen", statusAddress],
    ...["--trace-percent", "100", "--slow-request-ms", "1", "--log-level", "debug"],
  ]);
  teams = await Teams.begin(cluster, USERS);
  admin = await teams.connect("admin");
  const staff = admin.bucket("staff", { mode: "lww" });
  const hidden = admin.bucket(`${NAME}-team`, {
    mode: "lww",
    indexes: { [`${NAME}-team`]: ["a"] },
  });
  const bank = admin.bucket("staff-bank", { mode: "linearizable" });
  const entries = Array.from({ length: 3_000 }, (_, i) => ({
    key: `${DATA}-${i}`,
    value: { a: DATA },
  }));
  await hidden.putMany(entries);
  for (const bucket of [staff, bank]) {
    await bucket.put("k", DATA);
    await bucket.put(DATA, DATA);
    await bucket.group(DATA).put(DATA, DATA);
  }
  await admin.bucket("staff-counts", { type: counter() }).increment("k", NUMBER);
  await admin
    .bucket("own", { mode: "lww" })
    .putMany(entries.slice(0, 40).map((_, i) => ({ key: `${i}`, value: i })));
  await admin.lease(`${NAME}-lock`).take({ ttlMs: 600_000 });
  for (const name of ["payroll", `${NAME}-team`]) {
    const stop = new AbortController();
    let failures = 0;
    const fail = () => Promise.reject(new Error(DATA));
    const onRetry = () => ++failures === 3 && stop.abort();
    await staff.consume(name, fail, { signal: stop.signal, onRetry });
  }
  // Refusals must not bring what they quote into traces.
  await admin
    .rawBucket("staff")
    .put("k", { bytes: encodeUtf8(`{${DATA}`), encoding: "json" }, "unseen")
    .catch(() => {});
  const client = kvClient(cluster.node("n1").address, {
    credentials: teams.credentialsOf("admin"),
  });
  const changes = [{ act: { case: "increment", value: NUMBER + 0.5 } } as const];
  expect(
    await client.update({ bucket: "staff-counts", key: encodeUtf8("k"), changes }),
  ).toMatchObject({ type: "failed" });
  client.close();
});

afterAll(async () => {
  delete process.env["OTEL_EXPORTER_OTLP_ENDPOINT"];
  delete process.env["OTEL_BSP_SCHEDULE_DELAY"];
  await admin?.close();
  await cluster.stop();
  receiver.close();
});

/** Requests that fill whatever fields the message has. So a new call is made without a change of this test. */
function requestsOf(schema: DescMessage): object[] {
  const fill = (message: DescMessage, known: Record<string, unknown>, flag: boolean): object =>
    Object.fromEntries(
      message.fields.flatMap((field) => {
        if (field.oneof || field.localName === "regions") return [];
        if (field.fieldKind === "message")
          return field.localName === "bucket" ? [["bucket", fill(field.message, known, flag)]] : [];
        if (field.fieldKind === "list")
          return field.localName === "keys" ? [["keys", [{ key: known["key"], action: 4 }]]] : [];
        const isFlag = field.scalar === 8 && /^(with|want|recent)/.test(field.localName);
        const value = isFlag ? flag : known[field.localName];
        return value === undefined ? [] : [[field.localName, value]];
      }),
    );
  return BUCKETS.flatMap((bucket) =>
    ["k", PLACE, "k", PLACE].map((key, partition) => {
      const names = { bucket, name: bucket, key: encodeUtf8(key), group: encodeUtf8("consumers") };
      return fill(schema, { ...names, partition, limit: 1, end: 4 }, partition < 3);
    }),
  );
}

/** Makes each unary call, and each call that only sessions have. Returns which marks which call has told. */
async function marksInCalls(user: string): Promise<string[]> {
  const found = new Set<string>();
  const note = (call: string, said: Uint8Array | string) => {
    for (const mark of marksIn(said, marksFor(user))) found.add(`${call}: ${mark}`);
  };
  const where = [
    cluster.node("n1").address,
    { credentials: teams.credentialsOf(user), timeoutMs: 60_000 },
  ] as const;
  const clients = [
    [KvService, kvClient(...where)],
    [AdminService, adminClient(...where)],
  ] as const;
  for (const [service, client] of clients) {
    for (const { methodKind, localName, input, output } of service.methods as DescMethod[]) {
      if (methodKind !== "unary") continue;
      for (const request of requestsOf(input)) {
        if (localName === "dropBucket" && (request as { name: string }).name === "own") continue;
        const result = await (
          client as never as Record<string, (r: object) => Promise<UnaryResult<Message>>>
        )[localName]!(request);
        note(
          localName,
          result.type === "ok" ? toBinary(output, result.response) : result.error.message,
        );
      }
    }
    client.close();
  }
  const session = sessionOf(user);
  for (const field of ClientCallSchema.oneofs[0]!.fields) {
    for (const value of requestsOf(field.message!)) {
      if (field.localName === "dropBucket" && (value as { name: string }).name === "own") continue;
      const reply = await session.ask({ case: field.localName, value });
      note(field.localName, toBinary(ClientReplySchema, reply));
    }
  }
  session.close();
  return [...found];
}

function sessionOf(user: string) {
  const link = new PeerLink<ClientHello, ClientCall, ClientReply, ServerHello>({
    address: cluster.node("n1").address,
    dialer: new GrpcDialer(KvService.method.connect, { credentials: teams.credentialsOf(user) }),
    clock: systemClock,
    timers: systemTimers,
    random: systemRandom,
    hello: () => create(ClientHelloSchema, { protocolVersion: 1 }),
    check: () => undefined,
  });
  const ask = async (body: object) =>
    (
      (await link.call(create(ClientCallSchema, { body } as object), 60_000)) as {
        reply: ClientReply;
      }
    ).reply;
  return { ask, close: () => link.close() };
}

test.each(Object.keys(USERS).filter((user) => user !== "spy"))(
  "no call tells %s of another team",
  async (user) => {
    const place = () => admin.rawBucket("locks").get(PLACE);
    const before = await place();
    expect(await marksInCalls(user)).toEqual([]);
    expect(await place()).toMatchObject({ version: before.version });
  },
);

test("the same calls show the marks to a user who may read everything", async () => {
  const found = await marksInCalls("spy");
  for (const call of ["get", "list", "listConsumers"]) expect(found).toContain(`${call}: ${DATA}`);
});

test("a listing of the locks has only permitted names, also in its cursors and counts", async () => {
  // Hidden names lie before and behind the permitted ones.
  for (const name of ["own-1", "own-2", "shop"]) await admin.lease(name).take({ ttlMs: 600_000 });
  const client = kvClient(cluster.node("n1").address, { credentials: teams.credentialsOf("team") });
  onTestFinished(() => client.close());
  const listed = async (asked: object) => {
    const keys: string[] = [];
    let counted = 0;
    let after: Uint8Array = new Uint8Array();
    do {
      const result = await client.list({ bucket: "locks", limit: 1, after, ...asked });
      if (result.type !== "ok") throw new Error(result.error.message);
      const { matches, count, next } = result.response;
      expect(marksIn(next, [DATA, NAME, "shop", "consumer"])).toEqual([]);
      keys.push(...matches.map(({ entry }) => Buffer.from(entry!.key).toString()));
      counted += count?.keys ?? 0;
      after = next;
    } while (after.length > 0);
    return { keys, counted };
  };
  expect((await listed({})).keys).toEqual(["own-1", "own-2"]);
  expect((await listed({ reverse: true })).keys).toEqual(["own-2", "own-1"]);
  expect(await listed({ countOnly: true })).toEqual({ keys: [], counted: 2 });
  expect(await listed({ countOnly: true, prefix: encodeUtf8(NAME) })).toMatchObject({ counted: 0 });
  expect((await listed({ groupsOnly: true })).keys).toEqual([]);
  expect((await teams.run("team", "count", "locks")).stdout).toBe("2\n");
  expect((await teams.run("admin", "groups", "locks")).stdout).toBe("consumers\n");
});

/** Commands and routes only make the calls above, which every commit tries as every user. */
const longUnlessTeam = (user: string) => ({ tags: user === "team" ? [] : ["long"] });

for (const user of ["unknown", "reader", "writer", "team", "old-team"])
  test(`no command tells ${user} of another team`, longUnlessTeam(user), async () => {
    for (const [name, command] of await everyCommand()) {
      const flags = command.options.map(({ long }) => long);
      if (!flags.includes("--tls-cert") || !flags.includes("--cluster") || ENDLESS.includes(name))
        continue;
      const isOfBucket = command.registeredArguments.some((each) =>
        /bucket|name/.test(each.name()),
      );
      for (const bucket of isOfBucket ? ["staff", "locks"] : ["own"]) {
        const words = command.registeredArguments
          .filter(({ required }, i) => required || (i === 0 && isOfBucket))
          .map((each, i) =>
            i === 0 && /bucket|name/.test(each.name())
              ? bucket
              : each.name() === "key"
                ? PLACE
                : /dir|file|backup/.test(each.name())
                  ? `${cluster.directory}/none`
                  : "payroll",
          );
        const { stdout, stderr } = await teams.run(
          user,
          ...name.split(" "),
          ...words,
          ...(flags.filter((flag) => flag === "--yes") as string[]),
        );
        expect(marksIn(stdout + stderr, marksFor(user)), `${name} ${words}`).toEqual([]);
        expect(stderr, name).not.toMatch(/is no bucket "staff"\.?$/m);
      }
    }
    expect(marksIn((await teams.run("admin", "get", "locks", PLACE)).stdout, [DATA])).toEqual([
      DATA,
    ]);
  });

for (const user of ["reader", "writer", "team", "old-team"])
  test(
    `no route tells ${user} of another team, or calls a forbidden bucket missing`,
    longUnlessTeam(user),
    async () => {
      const address = `127.0.0.1:${(await freePorts(1))[0]}`;
      const words = ["http", "--cluster", cluster.addresses, "--listen", address, "--json"];
      const access = teams.gatewayOf(user);
      const gateway = new CoterieProcess([...words, ...access.flags]);
      onTestFinished(async () => {
        gateway.signal("SIGTERM");
        await gateway.finished;
      });
      const { paths } = await eventually(
        async () =>
          (await fetch(`http://${address}/openapi.json`)).json() as Promise<{
            paths: Record<string, object>;
          }>,
      );
      let routes = 0;
      for (const [template, methods] of Object.entries<object>(paths)) {
        for (const method of Object.keys(methods)) {
          for (const bucket of ["staff", "locks"]) {
            const path = template
              .replace("{bucket}", bucket)
              .replace(/{\w+}/g, encodeURIComponent(PLACE));
            const body = /put|post|patch/.test(method) ? '[{"delete":"k"}]' : null;
            const headers = { ...access.headers, "Content-Type": "application/json" };
            const answer = await fetch(`http://${address}${path}`, {
              method: method.toUpperCase(),
              body,
              headers,
              signal: AbortSignal.timeout(60_000),
            });
            const text = await answer.text();
            expect(marksIn(text, marksFor(user)), `${method} ${path}`).toEqual([]);
            if (template.includes("{bucket}") && bucket === "staff" && user !== "writer")
              expect([400, 403], `${method} ${path}: ${text}`).toContain(answer.status);
            routes++;
          }
        }
      }
      expect(routes).toBeGreaterThan(30);
    },
  );

test("logs, traces and metrics have no keys and no values", async () => {
  await eventually(() => expect(receiver.spans.length).toBeGreaterThan(100));
  const metrics = await (await fetch(`http://${statusAddress}/metrics`)).text();
  const said = { log: cluster.log("n1"), traces: JSON.stringify(receiver.spans), metrics };
  for (const [where, text] of Object.entries(said))
    expect(marksIn(text, [DATA, `${NUMBER}`]), where).toEqual([]);
});
