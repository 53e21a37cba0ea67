// A write that has succeeded does not take effect again, however late one of its copies is carried out.
import { register } from "@coterie/client/core";
import { encodeUtf8 } from "@coterie/core";
import { ClientCallSchema, create, Encoding, Error_Code } from "@coterie/wire";
import { afterEach, expect, test } from "vitest";
import { ClientLinks } from "../../../src/clients/client-links.ts";
import { SdkProcess, type SdkProcessOptions } from "../../../src/clients/sdk-process.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";

const HOUR_MS = 3_600_000;
const KEYS = ["a", "b", "c", "d", "e", "f"];
let scenario: Scenario;
afterEach(() => scenario.close());

const until = <T>(work: Promise<T>) => scenario.world.until(work, 60_000);
const nowMs = () => scenario.world.time.monotonicMs();
const bucketOf = ({ store }: SdkProcess) =>
  store.bucket<string>("story", { mode: "lww", defaults: { strict: true } });

function program(name: string, options: Partial<SdkProcessOptions> = {}): SdkProcess {
  const { world, cluster } = scenario;
  const storeOptions = { timeoutMs: 5_000, limits: {}, discover: options.address === undefined };
  return new SdkProcess({ name, world, cluster, random: world.random, storeOptions, ...options });
}

async function begin(nodes = 3) {
  scenario = await Scenario.begin({ nodes, bucket: { mode: "lww" } });
  const other = program("other");
  await until(other.store.ready(5_000));
  return bucketOf(other);
}

async function sleep({ process, clock }: SdkProcess, ms: number): Promise<void> {
  clock.rate = 0;
  process.pause();
  await scenario.run(ms);
  clock.rate = 1;
  process.resume();
}

const MISHAPS: Record<string, (app: SdkProcess, ready: Promise<unknown>) => Promise<unknown>> = {
  "a slow connect": async (_, ready) => {
    const { world, cluster } = scenario;
    for (const node of cluster.nodes) world.network.delay(node.clientAddress, "app", 400);
    await until(ready);
    for (const node of cluster.nodes) world.network.delay(node.clientAddress, "app", 0.3);
  },
  "a clock that is stepped forward": async (app, ready) => {
    await until(ready);
    app.clock.offsetMs += HOUR_MS;
  },
  "a clock that is stepped back": async (app, ready) => {
    await until(ready);
    app.clock.offsetMs -= HOUR_MS;
  },
  "a short sleep": async (app, ready) => {
    await until(ready);
    await sleep(app, 400);
  },
  "a long sleep": async (app, ready) => {
    await until(ready);
    await sleep(app, 3_000);
  },
};

test.each(Object.keys(MISHAPS))("after %s, writes keep their order", async (mishap) => {
  const other = await begin();
  const app = program("app");
  await MISHAPS[mishap]!(app, app.store.ready(5_000));
  const own = bucketOf(app);
  await until(other.put("first", "earlier"));
  const frozen = scenario.machine("n1");
  frozen.pause();
  const writes = KEYS.map(async (key, i) => {
    await scenario.world.sleep(0.1 * i);
    await own.put(key, "own");
    await (i % 2 === 0 ? other.delete(key) : other.put(key, "later"));
  });
  const outcomes = await until(Promise.allSettled([...writes, own.put("first", "own")]));
  expect(outcomes.filter(({ status }) => status === "rejected")).toEqual([]);
  frozen.resume();
  await scenario.run(500);
  const reads = await until(other.getMany(["first", ...KEYS], { level: "all" }));
  const values = Array.from(reads.values(), (read) => (read.kind === "value" ? read.value : "-"));
  expect(values).toEqual(["own", "-", "later", "-", "later", "-", "later"]);
});

test("a date that is ahead delays one write, whose repeat then loses against the next write", async () => {
  const other = await begin();
  const { world, cluster } = scenario;
  const delay = (ms: number) => {
    for (const node of cluster.nodes) world.network.delay("app", node.clientAddress, ms);
  };
  delay(80);
  const app = program("app");
  await until(app.store.ready(5_000));
  await until(bucketOf(app).get("k"));
  await scenario.run(400);
  delay(0.3);
  const { operationId } = await until(bucketOf(app).put("k", "own"));
  await scenario.run(2);
  await until(other.put("k", "later"));
  const repeat = await until(other.put("k", "own", { operationId }));
  expect(repeat.effect).toBe("superseded");
  expect(await until(other.get("k", { level: "all" }))).toMatchObject({ value: "later" });
  const beganMs = nowMs();
  await until(bucketOf(app).put("k", "next"));
  expect(nowMs() - beganMs).toBeLessThan(10);
});

const registerOf = ({ store }: SdkProcess) => store.bucket("types", { type: register<string>() });
type Repeat = { readonly operationId?: string };
const WRITERS = {
  "an lww key": {
    write: (app: SdkProcess, key: string, value: string, repeat?: Repeat) =>
      bucketOf(app).put(key, value, repeat),
    read: (app: SdkProcess, key: string) => bucketOf(app).get(key, { level: "all" }),
  },
  "a register": {
    write: (app: SdkProcess, key: string, value: string, repeat?: Repeat) =>
      registerOf(app).update(key, (each) => each.set(value), repeat),
    read: (app: SdkProcess, key: string) => registerOf(app).get(key, { level: "all" }),
  },
};

test.each(Object.entries(WRITERS))(
  "a repeat does not replace the write of the same millisecond that has followed it, in %s",
  async (_, { write, read }) => {
    const bucket = { mode: "lww", n: 1, r: 1, w: 1, rMin: 1, wMin: 1 } as const;
    scenario = await Scenario.begin({ nodes: 1, bucket, replicasDefault: 1 });
    const [app, second] = [program("app"), program("second")];
    const { world, cluster } = scenario;
    for (const each of [app, second]) {
      await until(each.store.ready(5_000));
      await until(write(each, "warm", "up"));
    }
    for (const name of ["app", "second"])
      for (const { clientAddress } of cluster.nodes) {
        world.network.delay(name, clientAddress, 0.01);
        world.network.delay(clientAddress, name, 0.01);
      }
    for (const { disk } of cluster.nodes) disk.commitMs = 0.1;
    const ends = new Set<string>();
    for (let i = 0; i < 60; i++) {
      await scenario.run(0.137);
      const { operationId } = await until(write(app, `k${i}`, "own"));
      if (i % 3 === 0) await scenario.run(2);
      await until(write(second, `k${i}`, "later"));
      const repeat = write(second, `k${i}`, "own", { operationId });
      ends.add(
        await until(
          repeat.then(
            ({ effect }) => effect,
            ({ code }) => code,
          ),
        ),
      );
      expect(await until<object>(read(app, `k${i}`))).toMatchObject({ value: "later" });
    }
    expect(ends).toEqual(new Set(["superseded", "IN_DOUBT"]));
  },
);

/** Sends a put as other SDKs do. */
function sendPut(node: string, fields: { begunAtMs?: number; context?: Uint8Array }) {
  const { world } = scenario;
  const links = new ClientLinks({ name: "raw", world, random: world.random });
  const put = { bucket: "story", key: encodeUtf8("k"), value: encodeUtf8('"own"') };
  const send = (body: object) =>
    links.call(
      scenario.machine(node).clientAddress,
      create(ClientCallSchema, { body } as object),
      5_000,
    );
  return {
    connected: send({ case: "probe", value: {} }),
    send: () => send({ case: "put", value: { ...put, encoding: Encoding.JSON, ...fields } }),
  };
}

test("a node that has stood still refuses the write of a released SDK that has no date, and takes its retry", async () => {
  const other = await begin();
  const { connected, send } = sendPut("n1", {});
  await until(connected);
  scenario.machine("n1").pause();
  const first = send();
  await scenario.run(400);
  await until(other.put("k", "later"));
  scenario.machine("n1").resume();
  expect(await until(first)).toMatchObject({ reply: { body: { case: "error" } } });
  expect(await until(other.get("k", { level: "all" }))).toMatchObject({ value: "later" });
  await scenario.run(300);
  expect(await until(send())).toMatchObject({ reply: { body: { case: "put" } } });
});

test("a node that does not serve yet says why, also when it has just stood still", async () => {
  await begin();
  scenario.crash("n3");
  for (const id of ["n1", "n2"]) scenario.machine(id).pause();
  const machine = scenario.machine("n3");
  void machine.start();
  // The node has given up its greetings, and waits for its first sessions with the silent owners.
  await scenario.run(1_500);
  const { connected, send } = sendPut("n3", {});
  await until(connected);
  const usual = await until(send());
  machine.pause();
  const late = send();
  await scenario.run(400);
  machine.resume();
  const body = { value: { code: Error_Code.NOT_READY, message: "this node is starting" } };
  expect([usual, await until(late)]).toMatchObject([{ reply: { body } }, { reply: { body } }]);
});

test("a late copy loses although its client has read a value whose timestamp is above its own date", async () => {
  const other = await begin();
  const begunAtMs = scenario.world.time.nowMs() - 5;
  const { context } = await until(other.put("k", "earlier", { level: "all" }));
  const { connected, send } = sendPut("n1", { begunAtMs, context });
  await until(connected);
  scenario.machine("n1").pause();
  const late = send();
  await scenario.run(300);
  await until(other.put("k", "later"));
  await scenario.run(10);
  scenario.machine("n1").resume();
  await until(late);
  expect(await until(other.get("k", { level: "all" }))).toMatchObject({ value: "later" });
});

test.each(["the SDK", "a node that forwards"])(
  "if a connection breaks, %s sends the write again only when its first copy counts as late",
  async (who) => {
    await begin(4);
    const nodes = scenario.nodesOf("k").map((id) => scenario.machine(id));
    const [primaries, outsider] = [nodes.slice(0, 3), nodes[3]!];
    const app = program("app", who === "the SDK" ? {} : { address: outsider.address });
    await until(app.store.ready(5_000));
    await until(bucketOf(app).put("k", "first"));
    for (const node of primaries) node.pause();
    const beganMs = nowMs();
    const put = bucketOf(app).put("k", "own");
    await scenario.run(2);
    for (const node of primaries) {
      if (who === "the SDK") scenario.world.network.break("app", node.clientAddress);
      else scenario.world.network.break(outsider.address, node.address);
      node.resume();
    }
    await until(put);
    expect(nowMs() - beganMs).toBeGreaterThan(245);
    expect(nowMs() - beganMs).toBeLessThan(300);
  },
);
