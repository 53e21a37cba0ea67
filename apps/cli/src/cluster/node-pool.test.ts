import { create } from "@bufbuild/protobuf";
import type { UnaryResult } from "@coterie/transport-grpc/client";
import { Error_Code, ErrorSchema } from "@coterie/wire";
import { expect, onTestFinished, test, vi } from "vitest";
import { ClusterAdmin } from "./cluster-admin.ts";
import { NodePool } from "./node-pool.ts";

const ADDRESSES = ["127.0.0.1:1", "127.0.0.1:2"];

/** Lets the nodes answer with these errors, one after the other. Nothing is sent. */
async function errorAfter(how: "ask" | "write", ...codes: Error_Code[]): Promise<unknown> {
  const cluster = new ClusterAdmin({ cluster: ADDRESSES.join(","), timeoutMs: 1_000 });
  const answer = async (): Promise<UnaryResult<never>> => {
    return {
      type: "failed",
      error: create(ErrorSchema, { code: codes.shift()! }),
      status: 14,
    };
  };
  const open = cluster.open.bind(cluster);
  cluster.open = (address) => ({ ...open(address), restoreRows: answer });
  const pool = new NodePool(cluster, ADDRESSES, -1);
  return pool[how]("restoreRows", {})
    .catch((error: unknown) => error)
    .finally(() => pool.close());
}

test("a write that one node may have carried out stays in doubt, whatever the next node says", async () => {
  for (const next of [Error_Code.UNAVAILABLE, Error_Code.INVALID]) {
    expect(await errorAfter("write", Error_Code.IN_DOUBT, next)).toMatchObject({
      code: "in_doubt",
    });
  }
});

test("a write that no node has carried out has failed, and a read is never in doubt", async () => {
  const { UNAVAILABLE, IN_DOUBT } = Error_Code;
  expect(await errorAfter("write", UNAVAILABLE, UNAVAILABLE)).toMatchObject({
    code: "unavailable",
  });
  expect(await errorAfter("ask", IN_DOUBT, UNAVAILABLE)).toMatchObject({ code: "unavailable" });
});

test("while a node keeps one question waiting, the others go elsewhere", async () => {
  const cluster = new ClusterAdmin({ cluster: ADDRESSES.join(","), timeoutMs: 1_000 });
  const asked: string[] = [];
  let release = () => {};
  const held = new Promise<void>((resolve) => {
    release = resolve;
  });
  const open = cluster.open.bind(cluster);
  cluster.open = (address) => ({
    ...open(address),
    restoreRows: async () => {
      if (asked.push(address) === 1) await held;
      return { type: "ok", response: {} as never };
    },
  });
  const pool = new NodePool(cluster, ADDRESSES, -1);
  const first = pool.ask("restoreRows", {});
  for (let i = 0; i < 3; i++) await pool.ask("restoreRows", {});
  release();
  await first;
  pool.close();
  expect(asked).toEqual([ADDRESSES[0], ADDRESSES[1], ADDRESSES[1], ADDRESSES[1]]);
});

test.each([
  ["restoreRows", "done"],
  ["listBuckets", "overloaded"],
] as const)(
  "a refused question waits beyond its patience only while rows move: %s",
  async (other, outcome) => {
    const patienceMs = 60_000;
    vi.useFakeTimers({ toFake: ["performance"] });
    onTestFinished(() => void vi.useRealTimers());
    const cluster = new ClusterAdmin({ cluster: ADDRESSES[0]!, timeoutMs: 1_000 });
    const pool = new NodePool(cluster, [ADDRESSES[0]!], patienceMs);
    const ok = async () => ({ type: "ok", response: {} as never }) as const;
    let refusals = 2;
    const readRows = async (): Promise<UnaryResult<never>> => {
      if (refusals-- === 0) return ok();
      vi.advanceTimersByTime(2 * patienceMs);
      await pool.ask(other, {});
      return {
        type: "failed",
        error: create(ErrorSchema, { code: Error_Code.OVERLOADED }),
        status: 8,
      };
    };
    const open = cluster.open.bind(cluster);
    cluster.open = (address) => ({ ...open(address), restoreRows: ok, listBuckets: ok, readRows });
    const asked = pool.ask("readRows", {}).finally(() => pool.close());
    expect(
      await asked.then(
        () => "done",
        ({ code }) => code,
      ),
    ).toBe(outcome);
  },
);

test.each([
  ["UNAVAILABLE", "forbidden"],
  ["NOT_READY", "forbidden"],
  ["OVERLOADED", "forbidden"],
  ["NOT_PRIMARY", "forbidden"],
  ["IN_DOUBT", "forbidden"],
  ["INTERNAL", "internal"],
  ["UNSPECIFIED", "internal"],
  ["BUCKET_UNKNOWN", "bucket_unknown"],
] as const)(
  "the next node is asked only after an error that passes soon: %s",
  async (first, code) => {
    expect(await errorAfter("ask", Error_Code[first], Error_Code.FORBIDDEN)).toMatchObject({
      code,
    });
  },
);
