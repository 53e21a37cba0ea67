import type { LocalMint, MergeOptions, Replicas, ReplicaWrite } from "@coterie/quorum";
import { expect, test } from "vitest";
import type { Span } from "../../local/observation/spans.ts";
import { TracedReplicas } from "./traced-replicas.ts";

const BUCKET = { name: "b", n: 3, r: 2, w: 2, rMin: 2, wMin: 2, mode: "siblings" } as const;
const ROW = new Uint8Array(9);
const MERGE = { epoch: 1, deadlineMs: 1, repair: false };

/** Replicas that answer every write with `answer`, and what was told about the calls. */
function scene(answer: () => Promise<ReplicaWrite>) {
  const told: string[] = [];
  const sent: (string | undefined)[] = [];
  const spanOf = (name: string): Span => ({
    traceparent: name,
    begin: (part, { node, intendedFor }) => {
      const label = [part, node, ...(intendedFor === undefined ? [] : ["for", intendedFor])].join(
        " ",
      );
      told.push(label);
      return spanOf(label);
    },
    tell: () => {},
    end: (outcome, detail) => told.push(`${name}: ${[outcome, detail].join(" ").trim()}`),
  });
  const replicas: Partial<Replicas> = {
    self: "n1",
    mergeFor: (_to, _row, _versions, _bucket, { traceparent }, onReply) => {
      sent.push(traceparent);
      void answer().then(onReply);
    },
    readFor: () => ({ type: "row", versions: undefined, recovering: false, era: undefined }),
    mintFor: (_command, onStaged, onDurable) => {
      onStaged({ type: "lost", reason: "the shard ended" });
      void answer().then(onDurable);
    },
    onMissed: async () => {},
  };
  const watched = new TracedReplicas(replicas as Replicas, spanOf("put"));
  const merge = (to: string, options: MergeOptions): Promise<ReplicaWrite> =>
    new Promise((resolve) => watched.mergeFor(to, ROW, ROW, BUCKET, options, resolve));
  return { told, sent, watched, merge };
}

test("each call to a replica is a part of the request, and the replica is told which", async () => {
  const { told, sent, watched, merge } = scene(async () => ({ type: "durable" }));
  await merge("n2", MERGE);
  await merge("n4", { ...MERGE, hintFor: "n3" });
  await merge("n2", { ...MERGE, repair: true });
  watched.readFor("n1", ROW, "versions", BUCKET, MERGE, () => {});
  await watched.onMissed("n3", ROW, ROW, undefined);
  expect(sent).toEqual(["write n2", "hint n4 for n3", "repair n2"]);
  expect(told).toEqual([
    "write n2",
    "write n2: ok",
    "hint n4 for n3",
    "hint n4 for n3: ok",
    "repair n2",
    "repair n2: ok",
    "read n1",
    "read n1: ok",
    "hint n1 for n3",
    "hint n1 for n3: ok",
  ]);
});

test("a call that fails says how, and its result is passed on unchanged", async () => {
  const refused = { type: "refused", reason: "storage", epoch: 1, detail: "no space" } as const;
  const { told, merge } = scene(async () => refused);
  expect(await merge("n2", MERGE)).toBe(refused);
  expect(told.at(-1)).toBe("write n2: storage no space");
});

test("a write without an answer of this node's shard is reported as lost", async () => {
  const { told, watched } = scene(async () => ({ type: "durable" }));
  await new Promise((resolve) => watched.mintFor({} as LocalMint, () => {}, resolve));
  expect(told).toEqual(["write n1", "write n1: lost the shard ended"]);
});
