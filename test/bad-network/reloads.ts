// Large values in both directions, and many single writes, through a balancer that is reloaded meanwhile.
import assert from "node:assert/strict";
import { connect } from "@coterie/client";
import { DialCredentials, kvClient, OwnCertificates } from "@coterie/transport-grpc";
import { Encoding, Error_Code } from "@coterie/wire";
import { PATIENCE_MS } from "../support/eventually.ts";
import type { Balancer } from "./balancers.ts";
import type { Testbed } from "./testbed.ts";

const LARGE = "x".repeat(700_000);
const RELOADS = 2;
/** A stall is a race, which a connection with narrow windows loses once in a few dozen large values. */
const LARGE_ROUNDS = 15;
const WRITES_AT_ONCE = 8;
/** The SDK must not get over a stall by connecting again. */
const PATIENT = { silenceMs: PATIENCE_MS, connectTimeoutMs: PATIENCE_MS };

let runs = 0;

/** Throws if a call stalls or fails needlessly, or if a write is not carried out as often as its result says. */
export async function tryReloads(bed: Testbed, balancer: Balancer): Promise<void> {
  const prefix = `reloads${++runs}`;
  const tls = balancer.tls === true && { cert: bed.certificate("admin") };
  const options = { discover: false, timeoutMs: PATIENCE_MS / 2, connectTimeoutMs: PATIENCE_MS };
  const entry = await balancer.entry(bed);
  const credentials = tls && { credentials: new DialCredentials(new OwnCertificates(tls)) };
  const single = kvClient(entry.address, { ...credentials, timeoutMs: PATIENCE_MS });
  /** How often each key may have been written. Each put without a context makes a sibling. */
  const allowed = new Map<string, readonly number[]>();
  const write = async (): Promise<void> => {
    const key = `${prefix}-${allowed.size}`;
    allowed.set(key, []);
    const [bytes, encoding] = [Buffer.from(key), Encoding.UTF8];
    const put = await single.put({ bucket: "siblings", key: bytes, value: bytes, encoding });
    if (put.type === "ok") allowed.set(key, [1]);
    else allowed.set(key, put.error.code === Error_Code.IN_DOUBT ? [0, 1] : [0]);
  };
  try {
    await using store = await connect(entry.address, { ...options, tls, limits: PATIENT });
    const files = store.bucket("lww", { merge: "lww", encoding: "utf8" });
    await files.put(prefix, LARGE, { level: "all" });
    const repeat = async (call: () => Promise<unknown>): Promise<void> => {
      for (let round = 0; round < LARGE_ROUNDS; round++) await call();
    };
    for (let reloads = 0; reloads < RELOADS; reloads++) {
      await Promise.all([
        repeat(() => files.put(`${prefix}-new`, LARGE)),
        repeat(async () => assert.equal((await files.get(prefix)).kind, "value")),
        repeat(() => Promise.all(Array.from({ length: WRITES_AT_ONCE }, write))),
        write().then(entry.reload),
      ]);
    }
  } finally {
    single.close();
    await entry.close();
  }
  await using judge = await connect(bed.cluster.addresses, { ...options, tls: false });
  const siblings = judge.bucket("siblings", { encoding: "utf8" });
  for (const [key, counts] of allowed) {
    const read = await siblings.get(key, { level: "all" });
    const count = read.kind === "siblings" ? read.siblings.length : Number(read.kind === "value");
    assert(counts.includes(count), `${key} was written ${count} times, and not ${counts}`);
  }
  // A reload may cut a connection while calls are on their way.
  const failed = [...allowed.values()].filter((counts) => counts.includes(0)).length;
  assert(failed <= 2 * RELOADS * WRITES_AT_ONCE, `${failed} of ${allowed.size} writes have failed`);
}
