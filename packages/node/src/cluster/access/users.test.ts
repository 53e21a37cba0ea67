import { create } from "@bufbuild/protobuf";
import type { NodeId } from "@coterie/core";
import { RingView } from "@coterie/hash-ring";
import { stableRing } from "@coterie/hash-ring/internal";
import type { MetaEntry } from "@coterie/shard-engine";
import { Error_Code, PeerReplySchema, UserSchema, type UserSync } from "@coterie/wire";
import { expect, test } from "vitest";
import { StoreFailure } from "../../local/storage/store-failure.ts";
import { isFailure } from "../../local/wire/failure.ts";
import { Users } from "./users.ts";

const NODES: readonly NodeId[] = ["n1", "n2", "n3"];

/** The users of three nodes that call one another, but for those in `cut`. */
class Cluster {
  readonly cut = new Set<NodeId>();
  readonly disks = new Map<NodeId, Map<string, Uint8Array>>();
  readonly faults: string[] = [];
  isFull = false;
  #nodes = new Map<NodeId, Users>();

  constructor() {
    for (const id of NODES) this.start(id);
  }

  /** Starts a process on the disk as it is. */
  start(self: NodeId): Users {
    const disk = this.disks.get(self) ?? new Map<string, Uint8Array>();
    this.disks.set(self, disk);
    const owners = NODES.map((id) => ({ id, weight: 1, zone: "" }));
    const users = new Users({
      self,
      store: {
        meta: async () => [...disk].map(([key, value]): MetaEntry => ({ key, value })),
        putMeta: async (key, value) => {
          if (this.isFull) throw new StoreFailure("the disk is full");
          disk.set(key, value!);
        },
      },
      peers: {
        up: () => NODES.filter((id) => id !== self && !this.cut.has(id) && !this.cut.has(self)),
        call: async (to, { value }) => {
          if (this.cut.has(to) || this.cut.has(self)) return { type: "notSent", reason: "cut" };
          const known = await this.node(to).exchange(value as UserSync);
          const reply = create(PeerReplySchema, { body: { case: "users", value: known } });
          return { type: "reply", reply, latencyMs: 1 };
        },
      },
      installedRing: { ring: new RingView(stableRing({ epoch: 1, partitions: 16, owners })) },
      onEvent: (event) => void this.faults.push(event.type),
    });
    this.#nodes.set(self, users);
    return users;
  }

  node(id: NodeId): Users {
    return this.#nodes.get(id)!;
  }

  readsOf(name: string): (readonly string[] | undefined)[] {
    return NODES.map((id) => this.node(id).get(name)?.read);
  }
}

const ann = (...read: string[]) => create(UserSchema, { name: "ann", read });

test("a change reaches every node, and the last one stands", async () => {
  const cluster = new Cluster();
  expect(await cluster.node("n1").set(ann("carts"))).toMatchObject({ unheard: [] });
  await cluster.node("n2").set(ann("logs", "logs", "a"));
  expect(cluster.readsOf("ann")).toEqual([
    ["a", "logs"],
    ["a", "logs"],
    ["a", "logs"],
  ]);
});

test("a node that was away is named, and goes by the new permissions when it is back", async () => {
  const cluster = new Cluster();
  await cluster.node("n1").set(ann("carts"));
  cluster.cut.add("n3");
  expect(await cluster.node("n1").set(ann())).toMatchObject({ unheard: ["n3"] });
  expect(cluster.readsOf("ann")).toEqual([[], [], ["carts"]]);
  cluster.cut.clear();
  await cluster.node("n3").exchangeWith("n2");
  expect(cluster.readsOf("ann")).toEqual([[], [], []]);
});

test("a member that stores nothing is named as well if it was not told, because it serves clients", async () => {
  const set = new Cluster().node("n1").set(ann(), ["n2", "n4"]);
  expect(await set).toMatchObject({ unheard: ["n4"] });
});

test("a change without a majority is refused, because it could be lost to another one", async () => {
  const cluster = new Cluster();
  cluster.cut.add("n1");
  const refused = await cluster.node("n1").set(ann("carts"));
  expect(isFailure(refused) && refused.code).toBe(Error_Code.UNAVAILABLE);
  expect(cluster.readsOf("ann")).toEqual([undefined, undefined, undefined]);
});

test("a restarted node knows its users, and says whether it may be behind", async () => {
  const cluster = new Cluster();
  await cluster.node("n1").set(ann("carts"));
  const again = cluster.start("n3");
  await again.load();
  expect(again.get("ann")?.read).toEqual(["carts"]);
  expect(again.isInformed).toBe(false);
  await again.exchangeWith("n1");
  expect(again.isInformed).toBe(true);
});

test("a permission that was taken away is gone at once, also if the disk is full, and is written later", async () => {
  const cluster = new Cluster();
  await cluster.node("n1").set(ann("carts"));
  cluster.isFull = true;
  await cluster.node("n1").set(ann());
  expect(cluster.readsOf("ann")).toEqual([[], [], []]);
  expect(cluster.faults).toContain("fault");
  cluster.isFull = false;
  await cluster.node("n2").exchangeWith("n3");
  const again = cluster.start("n2");
  await again.load();
  expect(again.get("ann")?.read).toEqual([]);
});

test("a node that missed a change gets it when the digests of two nodes are compared", async () => {
  const cluster = new Cluster();
  await cluster.node("n1").set(ann("carts"));
  cluster.cut.add("n3");
  await cluster.node("n1").set(ann());
  cluster.cut.clear();
  const [n1, n2, n3] = NODES.map((id) => cluster.node(id));
  expect(n2!.digest).toEqual(n1!.digest);
  await n1!.agreeWith("n3", n3!.digest);
  expect(cluster.readsOf("ann")).toEqual([[], [], []]);
  expect(n3!.digest).toEqual(n1!.digest);
});

test("a revocation reaches a node that was away and outlasts its restart, in one spelling", async () => {
  const cluster = new Cluster();
  cluster.cut.add("n3");
  expect(await cluster.node("n1").revoke("user/ann/00:0a:1f", false)).toMatchObject({
    unheard: ["n3"],
  });
  cluster.cut.clear();
  await cluster.node("n3").agreeWith("n2", cluster.node("n2").digest);
  await cluster.start("n3").load();
  expect(cluster.node("n3").revoked).toEqual(["user/ann/A1F"]);
  await cluster.node("n2").revoke("user/ann/a1f", true);
  expect(cluster.node("n3").revoked).toEqual([]);
});

test.each([
  ["user/ann", /names no certificate/],
  ["node/n2/xyz", /names no certificate/],
])("%s cannot be revoked", async (certificate, reason) => {
  const cluster = new Cluster();
  expect(await cluster.node("n1").revoke(certificate, false)).toMatchObject({
    code: Error_Code.INVALID,
    message: expect.stringMatching(reason),
  });
  expect(cluster.node("n1").list()).toEqual([]);
});
