import { describe, expect, test } from "vitest";
import { Flow } from "../../test/flow.ts";
import {
  after,
  DURABLE,
  LOST,
  NOT_SENT,
  otherEpoch,
  REFUSED,
  versions,
} from "../../test/scripted-replicas.ts";
import type { ReplicaRefusalReason } from "../replica-failure.ts";
import type { MintStaged, ReplicaWrite } from "../replicas.ts";

const FULL: ReplicaWrite & MintStaged = {
  type: "refused",
  reason: "storage",
  epoch: 1,
  detail: "the disk is full",
};

function refusedFor(reason: ReplicaRefusalReason): MintStaged {
  return { type: "refused", reason, epoch: 2, detail: reason };
}

describe("ok", () => {
  test("the copies leave when the mint is staged, and two durable ones of three answer", async () => {
    const flow = new Flow();
    flow.replicas.durable = () => after(30, DURABLE);
    flow.replicas.node("b").merge = () => after(5, DURABLE);
    flow.replicas.node("c").merge = () => after(9, DURABLE);
    expect(await flow.put()).toMatchObject({
      type: "ok",
      atMs: 9,
      encodedContext: new Uint8Array([1]),
      receipt: { epoch: 1, acknowledged: ["b", "c"], primaries: 2, required: 2, intersects: true },
    });
  });

  test("the local commit is one of the W, whichever the others are", async () => {
    const flow = new Flow();
    flow.replicas.node("b").merge = () => "silence";
    flow.replicas.node("c").merge = () => after(9, DURABLE);
    expect(await flow.put()).toMatchObject({ type: "ok", receipt: { acknowledged: ["a", "c"] } });
  });

  test("a failed local commit does not matter when W others have it, and the coordinator gets a hint", async () => {
    const flow = new Flow();
    flow.replicas.durable = () => after(1, FULL);
    expect(await flow.put()).toMatchObject({ type: "ok", receipt: { acknowledged: ["b", "c"] } });
    expect(flow.replicas.missed).toEqual(["a"]);
  });

  test("copies go on after the answer, and primaries that still miss the write are reported", async () => {
    const flow = new Flow();
    flow.replicas.node("b").merge = ({ deadlineMs }) => {
      expect(deadlineMs).toBe(10_000);
      return after(5_000, LOST);
    };
    const put = await flow.put({}, { runMs: 4_000 });
    expect(put.atMs).toBeLessThan(10);
    expect(flow.replicas.missed).toEqual([]);
    await flow.time.run(2_000);
    expect(flow.replicas.missed).toEqual(["b"]);
  });

  test("w=1 answers by the local commit alone, and says that it does not intersect", async () => {
    const flow = new Flow();
    for (const node of ["b", "c"]) flow.replicas.node(node).merge = () => "silence";
    const consistency = { level: "one", strict: false } as const;
    expect(await flow.put({ consistency })).toMatchObject({
      type: "ok",
      receipt: { acknowledged: ["a"], required: 1, intersects: false },
    });
  });

  test("a retry of a known operation waits for W copies of it like any write", async () => {
    const flow = new Flow();
    const { staged } = flow.replicas;
    flow.replicas.staged = () => {
      const minted = staged();
      if (minted === "silence" || minted.reply.type !== "minted") throw new Error("not minted");
      return after(0, { ...minted.reply, wasStoredBefore: true });
    };
    for (const node of ["b", "c"]) flow.replicas.node(node).merge = () => "silence";
    expect(await flow.put()).toMatchObject({ type: "inDoubt", received: 1, atMs: 100 });
    for (const node of ["b", "c"]) flow.replicas.node(node).merge = () => after(7, DURABLE);
    expect(await flow.put()).toMatchObject({ type: "ok", atMs: 20_007 });
    expect(flow.replicas.asked("merge")).toEqual(["b", "c", "b", "c"]);
  });
});

test("an answer says whether the write changed anything", async () => {
  for (const [found, effect] of [
    [{}, "written"],
    [{ wasStoredBefore: true }, "unchanged"],
    [{ wasStoredBefore: true, superseded: true }, "superseded"],
    [{ superseded: true }, "superseded"],
  ] as const) {
    const flow = new Flow();
    const { staged } = flow.replicas;
    flow.replicas.staged = () => {
      const minted = staged();
      if (minted === "silence" || minted.reply.type !== "minted") throw new Error("not minted");
      return after(0, { ...minted.reply, ...found });
    };
    expect(await flow.put()).toMatchObject({ type: "ok", effect });
  }
});

describe("a write that is lost to a version from the future", () => {
  const OUTDONE: ReplicaWrite = { type: "durable", outdone: true };

  test("is minted again with a higher timestamp, and counts only then", async () => {
    const flow = new Flow();
    flow.replicas.durable = () => after(9, DURABLE);
    flow.replicas.node("c").merge = () => "silence";
    flow.replicas.holds("b", versions(["b1"]));
    flow.replicas.node("b").merge = () =>
      after(1, flow.replicas.mints.length === 1 ? OUTDONE : DURABLE);
    expect(await flow.put()).toMatchObject({ type: "ok", receipt: { acknowledged: ["b", "a"] } });
    expect(flow.replicas.mints.map(({ retry }) => retry)).toEqual([false, true]);
    expect(flow.replicas.calls.slice(0, 5)).toMatchObject([
      { kind: "merge", node: "b" },
      { kind: "merge", node: "c" },
      { kind: "read", node: "b" },
      { kind: "merge", node: "b" },
      { kind: "merge", node: "c" },
    ]);
  });

  test("is minted again only once, although several replicas have that version", async () => {
    const flow = new Flow();
    flow.replicas.durable = () => after(9, DURABLE);
    for (const node of ["b", "c"]) {
      flow.replicas.holds(node, versions([`${node}1`]));
      flow.replicas.node(node).merge = () =>
        after(1, flow.replicas.mints.length === 1 ? OUTDONE : DURABLE);
    }
    expect(await flow.put()).toMatchObject({ type: "ok", receipt: { acknowledged: ["b", "c"] } });
    expect(flow.replicas.mints).toHaveLength(2);
  });

  test("gets a higher timestamp than the version of each replica, and counts where a later version has come since", async () => {
    const flow = new Flow();
    for (const node of ["b", "c"]) {
      flow.replicas.holds(node, versions([`${node}1`]));
      flow.replicas.node(node).merge = () => after(1, OUTDONE);
    }
    const consistency = { level: "all", strict: false } as const;
    expect(await flow.put({ consistency })).toMatchObject({ type: "ok" });
    expect(flow.replicas.mints).toHaveLength(3);
  });

  test("is minted again after the answer only if the other version has a much later timestamp", async () => {
    for (const [laterMs, mints] of [
      [30_000, 1],
      [90_000, 2],
    ] as const) {
      const flow = new Flow();
      const { staged } = flow.replicas;
      flow.replicas.staged = () => {
        const minted = staged();
        if (minted === "silence" || minted.reply.type !== "minted") throw new Error("not minted");
        // The other replicas have versions that are stamped at 1,000 ms.
        const timestamp = { wallMs: 1_000 - laterMs, logical: 0 };
        return after(0, { ...minted.reply, timestamp });
      };
      flow.replicas.holds("c", versions(["c1"]));
      flow.replicas.node("c").merge = () =>
        after(50, flow.replicas.mints.length === 1 ? OUTDONE : DURABLE);
      expect(await flow.put()).toMatchObject({ type: "ok", atMs: 1 });
      expect(flow.replicas.mints).toHaveLength(mints);
      expect(flow.replicas.missed).toEqual([]);
    }
  });

  test("is in doubt when that version cannot be read", async () => {
    const flow = new Flow();
    for (const node of ["b", "c"]) flow.replicas.node(node).merge = () => after(1, OUTDONE);
    expect(await flow.put()).toMatchObject({ type: "inDoubt", received: 1 });
    expect(flow.replicas.mints).toHaveLength(1);
  });

  test("is in doubt when the ring changes during that, and the mint is refused then", async () => {
    const flow = new Flow();
    const { staged } = flow.replicas;
    flow.replicas.durable = () => after(9, DURABLE);
    flow.replicas.node("c").merge = () => after(5, DURABLE);
    flow.replicas.holds("b", versions(["b1"]));
    flow.replicas.node("b").merge = () => after(1, OUTDONE);
    flow.replicas.staged = () => {
      const { length } = flow.replicas.mints;
      return length <= 1 ? staged() : after(0, refusedFor(length === 2 ? "epoch" : "clock"));
    };
    expect(await flow.put()).toMatchObject({ type: "inDoubt" });
  });

  test("is in doubt when the second mint is refused as the request's fault", async () => {
    const flow = new Flow();
    const { staged } = flow.replicas;
    flow.replicas.durable = () => after(9, DURABLE);
    flow.replicas.holds("b", versions(["b1"]));
    flow.replicas.node("b").merge = () => after(1, OUTDONE);
    flow.replicas.staged = () =>
      flow.replicas.mints.length <= 1 ? staged() : after(0, refusedFor("valueLimit"));
    expect(await flow.put()).toMatchObject({ type: "inDoubt" });
  });

  test("is minted again after the answer, even if the ring changes just then", async () => {
    const flow = new Flow();
    const { staged } = flow.replicas;
    flow.replicas.staged = () => {
      if (flow.replicas.mints.length === 2) return after(0, refusedFor("epoch"));
      const minted = staged();
      if (minted === "silence" || minted.reply.type !== "minted") throw new Error("not minted");
      // The version at c is stamped 90 s later.
      return after(0, { ...minted.reply, timestamp: { wallMs: 1_000 - 90_000, logical: 0 } });
    };
    flow.replicas.holds("c", versions(["c1"]));
    flow.replicas.node("c").merge = () =>
      after(50, flow.replicas.mints.length === 1 ? OUTDONE : DURABLE);
    expect(await flow.put()).toMatchObject({ type: "ok" });
    await flow.time.run(20_000);
    expect(flow.replicas.mints).toHaveLength(3);
  });
});

describe("failed", () => {
  test.each(["storage", "overloaded", "drift", "notPrimary"] as const)(
    "a mint refused for %s fails with that reason, and nothing is sent",
    async (reason) => {
      const flow = new Flow();
      flow.replicas.staged = () => after(1, { type: "refused", reason, epoch: 1, detail: "no" });
      expect(await flow.put()).toMatchObject({
        type: "failed",
        reason,
        received: 0,
        atMs: 1,
      });
      expect(flow.replicas.calls).toEqual([]);
    },
  );

  test("when every target refuses and the local commit fails, nothing will appear and no hint is made", async () => {
    const flow = new Flow();
    flow.replicas.durable = () => after(1, FULL);
    flow.replicas.node("b").merge = () => after(0, NOT_SENT);
    flow.replicas.node("c").merge = () => after(1, REFUSED);
    const consistency = { count: 1, strict: true } as const;
    const bucket = { name: "x", n: 3, r: 2, w: 2, rMin: 1, wMin: 1, mode: "siblings" } as const;
    expect(await flow.put({ consistency, bucket })).toMatchObject({
      type: "failed",
      reason: "unreachable",
      required: 1,
      received: 0,
      detail:
        "not written: the write needs 1 durable copies (too few can take it; b: no connection; a: the disk is full; c: its queue is full)",
    });
    expect(flow.replicas.missed).toEqual([]);
  });

  test("with too many replicas known to be down nothing is tried", async () => {
    const flow = new Flow();
    for (const node of ["b", "c"]) flow.replicas.down.add(node);
    expect(await flow.put()).toMatchObject({
      type: "failed",
      reason: "unreachable",
      required: 2,
      detail:
        "not written: the write needs 2 durable copies (only 1 of them can be reached: b, c are down)",
      atMs: 0,
    });
    expect(flow.replicas.mints).toEqual([]);
  });

  test("a node that keeps no copy of the key does not lead", async () => {
    const flow = new Flow({ writeGroups: [["b", "c", "d"]] });
    expect(await flow.put()).toMatchObject({ type: "failed", reason: "notPrimary" });
    expect(flow.replicas.mints).toEqual([]);
  });

  test("a deadline that has passed on arrival fails before anything is sent", async () => {
    const flow = new Flow();
    expect(await flow.put({}, { timeoutMs: 0 })).toMatchObject({
      type: "failed",
      reason: "deadline",
    });
    expect(flow.replicas.mints).toEqual([]);
  });
});

describe("invalid", () => {
  test.each(["contextFromFuture", "siblingLimit", "valueLimit", "invalid"] as const)(
    "a mint refused for %s is the request's fault",
    async (reason) => {
      const flow = new Flow();
      flow.replicas.staged = () => after(1, { type: "refused", reason, epoch: 1, detail: "why" });
      expect(await flow.put()).toMatchObject({ type: "invalid", detail: "why" });
    },
  );

  test("a w above N is refused before anything is sent", async () => {
    const flow = new Flow();
    expect(await flow.put({ consistency: { count: 4, strict: false } })).toMatchObject({
      type: "invalid",
    });
    expect(flow.replicas.mints).toEqual([]);
  });
});

test("the complete version set that the shard minted is replicated", async () => {
  const flow = new Flow();
  const set = versions(["a1", "b1"]);
  flow.replicas.minted = set;
  const sent: Uint8Array[] = [];
  flow.replicas.node("b").merge = (_, bytes) => {
    sent.push(bytes);
    return after(1, DURABLE);
  };
  await flow.put();
  expect(sent).toEqual([set]);
});

describe("in doubt", () => {
  test("is answered as soon as W cannot be reached, not at the deadline", async () => {
    const flow = new Flow();
    flow.replicas.node("b").merge = () => after(3, REFUSED);
    flow.replicas.node("c").merge = () => after(6, LOST);
    expect(await flow.put()).toMatchObject({
      type: "inDoubt",
      required: 2,
      received: 1,
      operationId: "00112233445566778899aabbccddeeff",
      atMs: 6,
    });
    expect(flow.replicas.missed).toEqual(["b", "c"]);
  });

  test("a write without answers is in doubt at the deadline", async () => {
    const flow = new Flow();
    for (const node of ["b", "c"]) flow.replicas.node(node).merge = () => "silence";
    expect(await flow.put()).toMatchObject({ type: "inDoubt", received: 1, atMs: 100 });
  });

  test("a mint that is staged after the deadline is replicated all the same", async () => {
    const flow = new Flow();
    const { staged } = flow.replicas;
    flow.replicas.staged = () => after(500, (staged() as { reply: MintStaged }).reply);
    expect(await flow.put()).toMatchObject({ type: "inDoubt", received: 0, atMs: 100 });
    expect(flow.replicas.asked("merge")).toEqual(["b", "c"]);
  });

  test("a mint without an answer puts the write in doubt at once", async () => {
    const flow = new Flow();
    flow.replicas.staged = () => after(4, LOST as MintStaged);
    expect(await flow.put()).toMatchObject({ type: "inDoubt", received: 0, atMs: 4 });
  });

  test("a shard whose answer is lost leaves the write in doubt", async () => {
    const flow = new Flow();
    flow.replicas.staged = () => after(0, { type: "lost", reason: "gone" });
    expect(await flow.put()).toMatchObject({ type: "inDoubt", atMs: 0 });
  });

  test("after a failed commit, a write is in doubt if a later put of the batch has sent its version on", async () => {
    const flow = new Flow();
    flow.replicas.durable = () => after(5, FULL);
    for (const node of ["b", "c"]) flow.replicas.node(node).merge = () => after(1, REFUSED);
    const consistency = { count: 1, strict: false } as const;
    const [first, second] = await Promise.all([
      flow.put({ consistency }),
      flow.put({ consistency, operationId: "ff".repeat(16) }),
    ]);
    expect([first.type, second.type]).toEqual(["inDoubt", "failed"]);
  });

  test("after a failed commit, a retry is in doubt if its version may have been there before", async () => {
    const flow = new Flow();
    const { staged } = flow.replicas;
    flow.replicas.staged = () =>
      after(0, {
        ...(staged() as { reply: MintStaged }).reply,
        wasStoredBefore: true,
      } as MintStaged);
    flow.replicas.durable = () => after(5, FULL);
    for (const node of ["b", "c"]) flow.replicas.node(node).merge = () => after(1, REFUSED);
    expect((await flow.put({ consistency: { count: 1, strict: false } })).type).toBe("inDoubt");
  });

  test("after a failed commit of a peer, a write is in doubt, because the peer's own puts may have sent the version on", async () => {
    const flow = new Flow();
    flow.replicas.durable = () => after(1, FULL);
    flow.replicas.node("b").merge = () => after(1, FULL);
    flow.replicas.node("c").merge = () => after(1, REFUSED);
    expect((await flow.put({ consistency: { count: 1, strict: false } })).type).toBe("inDoubt");
  });
});

describe("fallbacks", () => {
  const fallbacks = ["d", "e"];

  test("a sloppy write lets a fallback stand in for a primary that fails, with a hint for it", async () => {
    const flow = new Flow({ fallbacks });
    flow.replicas.node("b").merge = () => after(2, NOT_SENT);
    flow.replicas.node("c").merge = () => "silence";
    expect(await flow.put()).toMatchObject({
      type: "ok",
      receipt: { acknowledged: ["a", "d"], primaries: 1, intersects: false },
    });
    expect(flow.replicas.calls.at(-1)).toMatchObject({ node: "d", hintFor: "b" });
    expect(flow.replicas.missed).toEqual([]);
  });

  test("a primary known to be down has its fallback asked at once", async () => {
    const flow = new Flow({ fallbacks });
    flow.replicas.down.add("b");
    flow.replicas.node("b").merge = () => "silence";
    flow.replicas.node("c").merge = () => "silence";
    expect(await flow.put()).toMatchObject({ type: "ok", receipt: { acknowledged: ["a", "d"] } });
  });

  test("when fallbacks fail the next one takes its turn, and then the primary has missed the write", async () => {
    const flow = new Flow({ fallbacks });
    flow.replicas.node("c").merge = () => "silence";
    for (const node of ["b", "d", "e"]) flow.replicas.node(node).merge = () => after(2, REFUSED);
    expect(await flow.put()).toMatchObject({ type: "inDoubt", received: 1, atMs: 100 });
    expect(flow.replicas.asked("merge")).toEqual(["b", "c", "d", "e"]);
    expect(flow.replicas.missed).toEqual(["b"]);
  });

  test("when the fallbacks that are left are down, the answer comes at once", async () => {
    const flow = new Flow({ fallbacks });
    flow.replicas.down.add("e");
    for (const node of ["b", "c", "d"]) flow.replicas.node(node).merge = () => after(2, REFUSED);
    expect(await flow.put()).toMatchObject({ type: "inDoubt", received: 1, atMs: 4 });
  });

  test("a strict write asks no fallback", async () => {
    const flow = new Flow({ fallbacks });
    for (const node of ["b", "c"]) flow.replicas.node(node).merge = () => after(2, NOT_SENT);
    expect(await flow.put({ consistency: { strict: true } })).toMatchObject({ type: "inDoubt" });
    expect(flow.replicas.asked("merge")).toEqual(["b", "c"]);
  });
});

describe("epochs", () => {
  test("a replica that lags agrees and is asked again, alone", async () => {
    const flow = new Flow();
    let epoch = 0;
    flow.replicas.node("b").merge = () => after(1, epoch === 1 ? DURABLE : otherEpoch(epoch));
    flow.replicas.node("c").merge = () => "silence";
    flow.replicas.durable = () => after(50, DURABLE);
    flow.replicas.onAgree = () => {
      epoch = 1;
    };
    expect(await flow.put()).toMatchObject({ type: "ok", receipt: { acknowledged: ["b", "a"] } });
    expect(flow.replicas.agreed).toEqual(["b:0"]);
    expect(flow.replicas.asked("merge")).toEqual(["b", "c", "b"]);
  });

  test("when this node lagged, all are asked under the new ring, and only that counts", async () => {
    const flow = new Flow();
    const { replicas } = flow;
    replicas.node("b").merge = ({ epoch }) => after(1, epoch === 2 ? DURABLE : otherEpoch(2));
    replicas.node("c").merge = () => "silence";
    replicas.node("d").merge = () => after(20, DURABLE);
    const joining = {
      epoch: 2,
      writeGroups: [
        ["a", "b", "c"],
        ["b", "c", "d"],
      ],
    };
    replicas.onAgree = () => {
      replicas.current = { ...replicas.current, ...joining };
    };
    replicas.durable = () => after(2, DURABLE);
    expect(await flow.put()).toMatchObject({
      type: "ok",
      receipt: { epoch: 2, acknowledged: ["a", "b", "d"], primaries: 3, intersects: true },
    });
    expect(replicas.calls.filter(({ epoch }) => epoch === 2).map(({ node }) => node)).toEqual([
      "a",
      "b",
      "c",
      "d",
    ]);
  });

  test("a mint under the wrong epoch is repeated once the rings agree", async () => {
    const flow = new Flow();
    const { replicas } = flow;
    const { staged } = replicas;
    replicas.staged = () =>
      replicas.current.epoch === 2
        ? staged()
        : after(1, { type: "refused", reason: "epoch", epoch: 2, detail: "older" });
    replicas.onAgree = () => {
      replicas.current = { ...replicas.current, epoch: 2 };
    };
    expect(await flow.put()).toMatchObject({ type: "ok", receipt: { epoch: 2 } });
    expect(replicas.mints.map(({ epoch }) => epoch)).toEqual([1, 2]);
  });

  test("rings that never agree end in a doubt within the deadline, after a few spaced attempts", async () => {
    const flow = new Flow();
    for (const node of ["b", "c"]) {
      flow.replicas.node(node).merge = () => after(1, otherEpoch(2));
    }
    expect(await flow.put()).toMatchObject({ type: "inDoubt", received: 1, atMs: 100 });
    expect(flow.replicas.agreed.length).toBeLessThan(200);
    expect(flow.replicas.missed).toEqual(expect.arrayContaining(["b", "c"]));
  });

  test("a mint that finds no agreement fails: nothing was sent", async () => {
    const flow = new Flow();
    flow.replicas.staged = () =>
      after(1, { type: "refused", reason: "epoch", epoch: 2, detail: "older" });
    expect(await flow.put()).toMatchObject({ type: "failed", received: 0 });
    expect(flow.replicas.calls).toEqual([]);
  });
});

describe("a write that a fallback leads, because no primary could be reached", () => {
  const placement = { writeGroups: [["b", "c", "e"]], fallbacks: ["a", "d", "f"] };

  test("is minted in a hint, and as many fallbacks as required keep it for every primary", async () => {
    const flow = new Flow(placement);
    for (const node of ["b", "c", "e"]) flow.replicas.down.add(node);
    for (const node of ["b", "c", "e"]) flow.replicas.node(node).merge = () => after(0, NOT_SENT);
    expect(await flow.put({ mayBeFallback: true })).toMatchObject({
      type: "ok",
      receipt: { acknowledged: ["a", "d"], primaries: 0, intersects: false, coordinator: "a" },
    });
    expect(flow.replicas.mints[0]).toMatchObject({ asFallback: true });
    const hint = { node: "d", hintFor: "b, c, e" };
    expect(flow.replicas.calls.find(({ hintFor }) => hintFor)).toMatchObject(hint);
  });

  test("does not wait until silent primaries are known to be away", async () => {
    const flow = new Flow(placement);
    for (const node of ["b", "c", "e"]) flow.replicas.node(node).merge = () => "silence";
    const put = await flow.put({ mayBeFallback: true });
    expect(put).toMatchObject({ type: "ok", receipt: { acknowledged: ["a", "d"] } });
    expect(put.atMs).toBeLessThan(10);
  });

  test("is not led by a node that the sender took for a primary under an old ring", async () => {
    const flow = new Flow(placement);
    expect(await flow.put()).toMatchObject({ type: "failed", reason: "notPrimary" });
  });

  test("cannot be strict", async () => {
    const flow = new Flow(placement);
    const put = await flow.put({ mayBeFallback: true, consistency: { strict: true } });
    expect(put).toMatchObject({ type: "failed", reason: "notPrimary" });
    expect(flow.replicas.mints).toEqual([]);
  });

  test("fails before anything is done when too few fallbacks are up", async () => {
    const flow = new Flow(placement);
    for (const node of ["b", "c", "d", "e", "f"]) flow.replicas.down.add(node);
    expect(await flow.put({ mayBeFallback: true })).toMatchObject({
      type: "failed",
      reason: "unreachable",
    });
    expect(flow.replicas.mints).toEqual([]);
  });

  test("goes on under a newer ring, with this node's own copy", async () => {
    const flow = new Flow(placement);
    flow.replicas.node("d").merge = ({ epoch }) => after(1, epoch === 2 ? DURABLE : otherEpoch(2));
    for (const node of ["b", "c", "e"]) flow.replicas.node(node).merge = () => "silence";
    flow.replicas.onAgree = () => {
      flow.replicas.current = { ...flow.replicas.current, epoch: 2 };
    };
    const put = await flow.put({ mayBeFallback: true });
    expect(put).toMatchObject({ type: "ok", receipt: { epoch: 2, acknowledged: ["a", "d"] } });
  });
});
