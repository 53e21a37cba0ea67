import { create } from "@bufbuild/protobuf";
import type { UnaryResult } from "@coterie/transport-grpc/client";
import { Error_Code, ErrorSchema } from "@coterie/wire";
import { expect, onTestFinished, test, vi } from "vitest";
import type { Admin } from "../shared/connection/cluster-admin.ts";
import { RemoteCluster } from "./remote-cluster.ts";

const ADDRESSES = ["127.0.0.1:1", "127.0.0.1:2"];

/** Nodes that answer these calls as given. Nothing listens at their addresses. */
function clusterWith(
  answers: (address: string) => Partial<Admin>,
  timeoutMs = 0,
  addresses = ADDRESSES,
): RemoteCluster {
  const cluster = new RemoteCluster(
    { cluster: addresses.join(), timeoutMs },
    { waitsAtFirst: true },
  );
  const open = cluster.admin.open.bind(cluster.admin);
  cluster.admin.open = (address) => ({ ...open(address), ...answers(address) });
  onTestFinished(() => cluster.close());
  return cluster;
}

/** Lets the nodes answer with these errors, one after the other. */
async function errorAfter(how: "ask" | "write", ...codes: Error_Code[]): Promise<unknown> {
  const answer = async (): Promise<UnaryResult<never>> => {
    return {
      type: "failed",
      error: create(ErrorSchema, { code: codes.shift()! }),
      status: 14,
    };
  };
  const cluster = clusterWith(() => ({ restoreRows: answer }), -1);
  return cluster[how]("restoreRows", {}).catch((error: Error) => error.cause);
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

test.each([
  ["restoreRows", "done"],
  ["listBuckets", "overloaded"],
] as const)(
  "a refused question waits beyond its patience only while rows move: %s",
  async (other, outcome) => {
    const patienceMs = 60_000;
    vi.useFakeTimers({ toFake: ["performance"] });
    onTestFinished(() => void vi.useRealTimers());
    const ok = async () => ({ type: "ok", response: {} as never }) as const;
    let refusals = 2;
    const readRows = async (): Promise<UnaryResult<never>> => {
      if (refusals-- === 0) return ok();
      vi.advanceTimersByTime(2 * patienceMs);
      await cluster.ask(other, {});
      return {
        type: "failed",
        error: create(ErrorSchema, { code: Error_Code.OVERLOADED }),
        status: 8,
      };
    };
    const answers = () => ({ restoreRows: ok, listBuckets: ok, readRows });
    const cluster: RemoteCluster = clusterWith(answers, patienceMs, [ADDRESSES[0]!]);
    const asked = cluster.ask("readRows", {});
    expect(
      await asked.then(
        () => "done",
        ({ cause }) => cause.code,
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
