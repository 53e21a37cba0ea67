// Three sites have one node each, and n3 is behind a thin link. Large puts bring more than that link carries.
import type { Store } from "@coterie/client/core";
import { expect, it } from "vitest";
import type { CallMix } from "../../../src/clients/crowds/crowd.ts";
import { bytesOnWire } from "../../../src/world/through-wire.ts";
import { MIXES } from "../../crowds/calls.ts";
import { Programs } from "../../crowds/programs.ts";
import { longIf } from "../../long-if.ts";

const PHOTO = "x".repeat(256 << 10);
const LINK_BYTES = 2_500_000;

function photos(mode: "lww" | "linearizable", options = {}): CallMix {
  let count = 0;
  const make = (store: Store) =>
    store.bucket("photos", { mode: mode as "lww" }).put(`${count++}`, PHOTO, options);
  return [{ isWrite: true, make }];
}

async function begin(large: CallMix) {
  const run = await Programs.begin((a, b) => (a === "n3" || b === "n3" ? 80 : 30), {
    hintBytesMax: 1 << 30,
  });
  const storeOptions = { timeoutMs: 5_000, limits: {}, discover: false };
  const shop = await run.start(2, MIXES.put, { address: "n1", storeOptions });
  const uploader = await run.start(1, large, { address: "n1", storeOptions });
  const { network } = run.scenario.world;
  const link = network.narrow((_, to) => to === "n3", LINK_BYTES, bytesOnWire);
  const offer = (photosPerSecond: number, seconds: number) =>
    run.done(
      Promise.all([
        run.offer(shop, MIXES.put, 300, seconds),
        run.offer(uploader, large, photosPerSecond, seconds),
      ]),
    );
  const heldBack = () => [
    ...(run.scenario.machine("n1").storageNode!.monitoring.node().heldBack ?? []),
  ];
  return { run, link, offer, heldBack };
}

// While the link has a pause, a linearizable put is forwarded over it. Small puts may then wait for a moment.
for (const [mode, usualMs] of [
  ["lww", 50],
  ["linearizable", 200],
] as const) {
  it(
    `a thin link to a replica that no quorum needs holds up no put beside large ${mode} ones`,
    longIf(mode !== "lww"),
    async () => {
      const { offer } = await begin(photos(mode));
      await offer(12, 1);
      const [small, large] = await offer(12, 3);
      expect([small.failures, large.failures]).toEqual([{}, {}]);
      expect(small.latencyMs(0.9)).toBeLessThan(usualMs);
    },
  );
}

it("the copies that a thin link cannot carry become hints, which arrive later", async () => {
  const { run, link, offer } = await begin(photos("lww"));
  const [n1, n3] = [run.scenario.machine("n1"), run.scenario.machine("n3")];
  await offer(30, 2);
  await run.scenario.run(600);
  expect((await run.done(n1.stats())).hints).toBeGreaterThan(5);
  link.remove();
  await run.scenario.run(10_000);
  const [near, far] = await run.done(Promise.all([n1.stats(), n3.stats()]));
  expect([near.hints, far.rows]).toEqual([0, near.rows]);
});

it("writes that need the replica behind the thin link wait at the gate, and none ends in doubt", async () => {
  const { offer, heldBack } = await begin(photos("lww", { level: "all" }));
  const [, large] = await offer(20, 3);
  expect(large.shareInDoubt).toBe(0);
  expect(heldBack()).not.toEqual([]);
});

it("a replica with a slow processor gets no put refused while the others have room", async () => {
  const run = await Programs.begin();
  const storeOptions = { timeoutMs: 2_000, limits: {}, discover: false };
  const crowd = await run.start(4, MIXES.put, { address: "n1", storeOptions });
  run.slowNodes(10, ["n1", "n2"]);
  run.slowNodes(80, ["n3"]);
  expect((await run.done(run.offer(crowd, MIXES.put, 400, 3))).failures).toEqual({});
});
