import { describe, expect, test } from "vitest";
import { dots, Flow } from "../../test/flow.ts";
import {
  after,
  DURABLE,
  LOST,
  NOT_SENT,
  otherEpoch,
  REFUSED,
  versions,
} from "../../test/scripted-replicas.ts";
import type { ReplicaRead } from "../replicas.ts";

const OLD = versions(["a1"]);
const NEW = versions(["a2"], ["a1"]);

describe("ok", () => {
  test("this node is asked for the versions and the best other for its clock", async () => {
    const flow = new Flow();
    flow.replicas.order = ["a", "c", "b"];
    for (const node of ["a", "b", "c"]) flow.replicas.holds(node, OLD);
    const outcome = await flow.get();
    expect(dots(outcome)).toEqual(["a1"]);
    expect(flow.reads).toEqual(["a:versions", "c:causality"]);
    expect(outcome).toMatchObject({
      receipt: { epoch: 1, acknowledged: ["a", "c"], primaries: 2, required: 2, intersects: true },
    });
    expect(flow.repaired).toEqual([]);
  });

  test("a node that is no primary asks the best two", async () => {
    const flow = new Flow({ readGroups: [["b", "c", "d"]], writeGroups: [["b", "c", "d"]] });
    for (const node of ["b", "c", "d"]) flow.replicas.holds(node, OLD);
    await flow.get();
    expect(flow.reads).toEqual(["b:versions", "c:causality"]);
  });

  test("a clock that shows a newer version has it fetched from that replica, and the stale one is repaired", async () => {
    const flow = new Flow();
    flow.replicas.holds("a", OLD);
    flow.replicas.holds("b", NEW);
    const outcome = await flow.get();
    expect(dots(outcome)).toEqual(["a2"]);
    expect(flow.reads).toEqual(["a:versions", "b:causality", "b:versions"]);
    expect(flow.repaired).toEqual(["a"]);
  });

  test("a replica that lacks the newest version is repaired, and the read does not wait for that", async () => {
    const flow = new Flow();
    flow.replicas.holds("a", NEW);
    flow.replicas.holds("b", OLD);
    flow.replicas.node("b").merge = () => "silence";
    expect(await flow.get()).toMatchObject({ type: "ok", atMs: 1 });
    expect(flow.reads).toEqual(["a:versions", "b:causality"]);
    expect(flow.repaired).toEqual(["b"]);
  });

  test("if two replicas have the same newer version, only one is asked for it", async () => {
    const flow = new Flow();
    flow.replicas.holds("a", OLD);
    for (const node of ["b", "c"]) flow.replicas.holds(node, NEW);
    await flow.get({ consistency: { level: "all", strict: false } });
    expect(flow.reads).toEqual(["a:versions", "b:causality", "c:causality", "b:versions"]);
  });

  test("concurrent versions are merged, and both replicas get what they lack", async () => {
    const flow = new Flow();
    flow.replicas.holds("a", versions(["a1"]));
    flow.replicas.holds("b", versions(["b1"]));
    expect(dots(await flow.get())).toEqual(["a1", "b1"]);
    expect(flow.repaired).toEqual(["a", "b"]);
  });

  test("a key that nobody has is an empty set, from R replicas", async () => {
    const flow = new Flow();
    expect(dots(await flow.get())).toEqual([]);
  });

  test("a sloppy read reaches fallbacks when primaries fail, and the receipt does not hide it", async () => {
    const flow = new Flow({ fallbacks: ["d"] });
    flow.replicas.holds("a", OLD);
    flow.replicas.holds("d", NEW);
    for (const node of ["b", "c"]) flow.replicas.node(node).read = () => after(1, NOT_SENT);
    const outcome = await flow.get();
    expect(dots(outcome)).toEqual(["a2"]);
    expect(outcome).toMatchObject({ receipt: { primaries: 1, intersects: false } });
    expect(flow.repaired).toEqual(["a"]);
  });
});

describe("hedges", () => {
  test("silence beyond the p95 sends one hedge to a replica that was not asked", async () => {
    const flow = new Flow();
    flow.replicas.holds("a", OLD);
    flow.replicas.node("b").read = () => "silence";
    flow.replicas.p95Ms.set("b", 20);
    flow.replicas.holds("c", OLD);
    expect(await flow.get()).toMatchObject({ type: "ok", atMs: 21 });
    expect(flow.reads).toEqual(["a:versions", "b:causality", "c:causality"]);
  });

  test("a hedge asks for the versions when it is those that are late", async () => {
    const flow = new Flow();
    flow.replicas.node("a").read = () => "silence";
    for (const node of ["b", "c"]) flow.replicas.holds(node, OLD);
    expect(dots(await flow.get())).toEqual(["a1"]);
    expect(flow.reads).toEqual(["a:versions", "b:causality", "c:versions"]);
  });

  test("an empty budget delays a hedge, also if no further read comes", async () => {
    const flow = new Flow({}, { hedge: { ratio: 0.25, burst: 1 } });
    flow.replicas.holds("a", OLD);
    flow.replicas.node("b").read = () => "silence";
    flow.replicas.holds("c", OLD);
    expect(await flow.get()).toMatchObject({ type: "ok" });
    const deadlineMs = flow.time.monotonicMs() + 500;
    expect(await flow.get({ deadlineMs })).toMatchObject({ type: "ok" });
    expect(flow.coordinator.counts).toMatchObject({ hedges: 2, hedgesWithheld: 1 });
  });

  test("without any budget, a read goes around only a replica that is late", async () => {
    const flow = new Flow({}, { hedge: { ratio: 0, burst: 0 } });
    flow.replicas.node("b").read = () => "silence";
    expect(await flow.get()).toMatchObject({ type: "failed" });
    flow.time.after(40, () => flow.replicas.lateness.find("b"));
    expect(await flow.get()).toMatchObject({ type: "ok" });
    expect(flow.coordinator.counts.hedges).toBe(0);
  });

  test("a coordinator whose own shard is late reads the others", async () => {
    const flow = new Flow();
    flow.replicas.lateness.find("a");
    await flow.get();
    expect(flow.reads).toEqual(["b:versions", "c:causality"]);
  });

  test("missing versions are fetched although a late replica was asked for them", async () => {
    const flow = new Flow();
    flow.replicas.node("a").read = () => "silence";
    flow.replicas.holds("b", NEW);
    flow.replicas.holds("c", OLD);
    flow.time.after(40, () => flow.replicas.lateness.find("a"));
    expect(dots(await flow.get())).toEqual(["a2"]);
  });

  test("a replica that is down is not hedged to", async () => {
    const flow = new Flow();
    flow.replicas.holds("a", OLD);
    flow.replicas.node("b").read = () => "silence";
    flow.replicas.down.add("c");
    expect(await flow.get()).toMatchObject({ type: "failed", reason: "deadline" });
    expect(flow.reads).toEqual(["a:versions", "b:causality"]);
  });

  test("if one primary is silent and the other is down, a fallback is asked in time", async () => {
    const flow = new Flow({ fallbacks: ["d"] });
    for (const node of ["a", "d"]) flow.replicas.holds(node, OLD);
    flow.replicas.node("b").read = () => "silence";
    flow.replicas.down.add("c");
    const outcome = await flow.get();
    expect(dots(outcome)).toEqual(["a1"]);
    expect(outcome).toMatchObject({ receipt: { acknowledged: ["a", "d"], primaries: 1 } });
    expect(flow.reads).toEqual(["a:versions", "b:causality", "d:causality"]);
  });

  test("the reply that lost the race still reaches read repair", async () => {
    const flow = new Flow();
    flow.replicas.holds("a", NEW);
    flow.replicas.holds("b", OLD, { afterMs: 60 });
    flow.replicas.holds("c", NEW);
    expect(await flow.get()).toMatchObject({ type: "ok", atMs: 11 });
    expect(flow.repaired).toEqual(["b"]);
  });

  test("a late reply that knows more is fetched, and the others are repaired with it", async () => {
    const flow = new Flow();
    flow.replicas.holds("a", OLD);
    flow.replicas.holds("b", NEW, { afterMs: 60 });
    flow.replicas.holds("c", OLD);
    expect(dots(await flow.get())).toEqual(["a1"]);
    expect(flow.reads.at(-1)).toBe("b:versions");
    expect(flow.repaired).toEqual(["a", "c"]);
  });
});

test("an r above N is refused with a sentence", async () => {
  const flow = new Flow();
  expect(await flow.get({ consistency: { count: 4, strict: true } })).toMatchObject({
    type: "invalid",
  });
});

describe("replacement and failure", () => {
  test.each([
    ["lost", LOST],
    ["not sent", NOT_SENT],
    ["refused", REFUSED],
    ["nonsense", { type: "row", versions: new Uint8Array([77]), recovering: false }],
  ] as [string, ReplicaRead][])("%s: the next replica takes its turn at once", async (_, reply) => {
    const flow = new Flow();
    flow.replicas.holds("a", OLD);
    flow.replicas.node("b").read = () => after(3, reply);
    flow.replicas.holds("c", OLD);
    expect(await flow.get()).toMatchObject({ type: "ok", atMs: 4 });
    expect(flow.reads).toEqual(["a:versions", "b:causality", "c:causality"]);
  });

  test("if the replica that was asked for the versions fails, the next one is asked for them", async () => {
    const flow = new Flow();
    flow.replicas.node("a").read = () => after(3, REFUSED);
    for (const node of ["b", "c"]) flow.replicas.holds(node, OLD);
    expect(dots(await flow.get())).toEqual(["a1"]);
    expect(flow.reads).toEqual(["a:versions", "b:causality", "c:versions"]);
  });

  test("when nobody else is left, one that gave its clock is asked for the versions", async () => {
    const flow = new Flow();
    let epoch = 0;
    flow.replicas.node("a").read = (want) =>
      epoch === 0
        ? after(1, otherEpoch(0))
        : after(want === "versions" ? 50 : 1, { type: "row", versions: OLD, recovering: false });
    flow.replicas.onAgree = () => {
      epoch = 1;
    };
    flow.replicas.holds("b", OLD);
    flow.replicas.node("c").read = () => after(1, LOST);
    expect(await flow.get()).toMatchObject({ type: "ok", receipt: { acknowledged: ["b", "a"] } });
    expect(flow.reads).toEqual([
      "a:versions",
      "b:causality",
      "c:versions",
      "b:versions",
      "a:versions",
    ]);
  });

  test("a recovering replica that says `not found` completes no read", async () => {
    const flow = new Flow();
    flow.replicas.holds("a", versions([]), { recovering: true });
    for (const node of ["b", "c"]) flow.replicas.holds(node, OLD);
    const outcome = await flow.get();
    expect(dots(outcome)).toEqual(["a1"]);
    expect(outcome).toMatchObject({ receipt: { acknowledged: ["b", "c"] } });
    expect(flow.repaired).toEqual(["a"]);
  });

  test("versions of a recovering replica are returned, although it does not count for R", async () => {
    const flow = new Flow();
    flow.replicas.holds("a", NEW, { recovering: true });
    for (const node of ["b", "c"]) flow.replicas.holds(node, OLD);
    expect(dots(await flow.get())).toEqual(["a2"]);
  });

  test("it fails as soon as R is out of reach, with the numbers and the reasons", async () => {
    const flow = new Flow();
    flow.replicas.holds("a", OLD);
    flow.replicas.holds("b", OLD, { recovering: true });
    flow.replicas.node("c").read = () => after(2, NOT_SENT);
    expect(await flow.get()).toMatchObject({
      type: "failed",
      reason: "unreachable",
      required: 2,
      received: 1,
      atMs: 3,
      detail:
        "the read needs 2 answers, and at most 1 node can answer (b: is recovering, its data may be incomplete; c: no connection). Try again when the nodes are back, or ask for fewer answers",
    });
  });

  test("a ring with too few owners fails before anyone is asked", async () => {
    const flow = new Flow({ readGroups: [["a"]], writeGroups: [["a"]] });
    expect(await flow.get()).toMatchObject({ type: "failed", required: 2, atMs: 0 });
    expect(flow.reads).toEqual([]);
  });

  test("the deadline ends a read that nothing else ends", async () => {
    const flow = new Flow();
    for (const node of ["a", "b", "c"]) flow.replicas.node(node).read = () => "silence";
    expect(await flow.get()).toMatchObject({ type: "failed", reason: "deadline", atMs: 100 });
    expect(await flow.get({}, { timeoutMs: 0 })).toMatchObject({ type: "failed", atMs: 20_000 });
  });
});

describe("epochs", () => {
  test("a replica that lags is replaced at once, and asked again when the rings agree", async () => {
    const flow = new Flow();
    let epoch = 0;
    flow.replicas.holds("a", OLD);
    flow.replicas.node("b").read = () =>
      epoch === 1
        ? after(1, { type: "row", versions: undefined, recovering: false })
        : after(1, otherEpoch(epoch));
    flow.replicas.node("c").read = () => "silence";
    flow.replicas.onAgree = () => {
      epoch = 1;
    };
    expect(await flow.get()).toMatchObject({ type: "ok", receipt: { acknowledged: ["a", "b"] } });
    expect(flow.reads).toEqual(["a:versions", "b:causality", "c:causality", "b:causality"]);
  });

  test("if this node had the older ring, the read starts again under the new one", async () => {
    const flow = new Flow();
    const { replicas } = flow;
    replicas.holds("a", NEW);
    for (const node of ["b", "c", "d"]) {
      replicas.node(node).read = (want, { epoch }) =>
        after(
          1,
          epoch === 2
            ? { type: "row", versions: want === "versions" ? OLD : undefined, recovering: false }
            : otherEpoch(2),
        );
    }
    replicas.onAgree = () => {
      replicas.current = {
        ...replicas.current,
        epoch: 2,
        readGroups: [["b", "c", "d"]],
        writeGroups: [["b", "c", "d"]],
      };
    };
    const outcome = await flow.get();
    expect(outcome).toMatchObject({ receipt: { epoch: 2, acknowledged: ["b", "c"] } });
    expect(dots(outcome)).toEqual(["a1"]);
  });

  test("a write-back under an old ring ends, and the read starts again", async () => {
    const flow = new Flow();
    const { replicas } = flow;
    replicas.holds("a", NEW);
    replicas.holds("b", OLD);
    for (const node of ["b", "c"]) {
      replicas.node(node).merge = ({ epoch }) => after(1, epoch === 2 ? DURABLE : otherEpoch(2));
    }
    replicas.onAgree = () => {
      replicas.current = { ...replicas.current, epoch: 2 };
    };
    expect(await flow.get({ monotonic: true })).toMatchObject({
      type: "ok",
      receipt: { epoch: 2 },
    });
  });

  test("rings that never agree fail the read within its deadline", async () => {
    const flow = new Flow();
    for (const node of ["a", "b", "c"]) {
      flow.replicas.node(node).read = () => after(1, otherEpoch(2));
    }
    const outcome = await flow.get();
    expect(outcome.type).toBe("failed");
    expect(outcome.atMs).toBeLessThanOrEqual(100);
  });
});
