// Every command and every call of the SDK, through bad networks. Each must give the right answer or a truthful error.
import * as sdk from "@coterie/client";
import { afterAll, beforeAll, expect, test } from "vitest";
import { everyCall, functionsOf, LOCAL_CALLS } from "../../packages/simulator/test/every-call.ts";
import { everyCommand } from "../support/every-command.ts";
import { balancers } from "./balancers.ts";
import * as commandCases from "./command-cases.ts";
import { NETWORKS, tryThrough } from "./networks.ts";
import { tryReloads } from "./reloads.ts";
import * as sdkCases from "./sdk-cases.ts";
import { Testbed } from "./testbed.ts";

const SEED = 1;
/** The tests need LD_PRELOAD, and more than one loopback address. */
const isLinux = process.platform === "linux";

let bed: Testbed;
beforeAll(async () => {
  if (isLinux) bed = await Testbed.start();
});
afterAll(() => bed?.stop());

test("every command has a case, or is known to use no network", async () => {
  const { COMMAND_CASES, RING_CASES, WITHOUT_NETWORK } = commandCases;
  const all = [...(await everyCommand())].filter(
    ([, { commands, options }]) => commands.length === 0 || options.length > 0,
  );
  const known = [...Object.keys({ ...COMMAND_CASES, ...RING_CASES }), ...WITHOUT_NETWORK];
  expect(known.sort()).toEqual(all.map(([name]) => name).sort());
  const asksCluster = all.filter(([, { options }]) =>
    options.some(({ long }) => long === "--cluster"),
  );
  expect(
    asksCluster.map(([name]) => name).filter((name) => WITHOUT_NETWORK.includes(name)),
  ).toEqual([]);
});

test.runIf(isLinux)("every call of the SDK has a case, or is known to use no network", async () => {
  const { SDK_CASES, IN_EVERY_CASE, WITHOUT_NETWORK } = sdkCases;
  await using store = await sdk.connect(bed.cluster.addresses, {
    discover: false,
    timeoutMs: 120_000,
  });
  const calls = [...functionsOf({ ...sdk }), ...(await everyCall(store))];
  expect(
    [...Object.keys(SDK_CASES), ...IN_EVERY_CASE, ...LOCAL_CALLS, ...WITHOUT_NETWORK].sort(),
  ).toEqual(calls.sort());
});

// Each network takes two minutes.
for (const [name, network] of Object.entries(NETWORKS))
  test.runIf(isLinux)(name, { tags: "long" }, async () => {
    const { sdk: calls, commands, injected } = await tryThrough(bed, network, SEED);
    expect([...calls.faults, ...commands.faults]).toEqual([]);
    if (network.fault !== undefined) expect(injected).toBeGreaterThan(10);
    // To refuse everything would be truthful, too.
    expect(calls.done).toBeGreaterThan(calls.failed.length + calls.inDoubt.length);
    expect(commands.done).toBeGreaterThan(10);
  });

// The network with resets also has names, TLS, and each node in turn behind its address.
test.runIf(isLinux)(
  "resets, with all calls of the SDK and the commands that write keys",
  async () => {
    const only = /\.|^(put|delete|commit|touch|add|remove|incr|import)$/;
    const {
      sdk: calls,
      commands,
      injected,
    } = await tryThrough(bed, NETWORKS["resets"]!, SEED, only);
    expect([...calls.faults, ...commands.faults]).toEqual([]);
    expect(injected).toBeGreaterThan(10);
    expect(calls.done).toBeGreaterThan(calls.failed.length + calls.inDoubt.length);
    expect(commands.done).toBeGreaterThan(0);
  },
);

// The long test tries all cases. Here, a few use the SDK's stream, a relay, and many calls of a command.
test.runIf(isLinux).for(Object.entries(balancers()))(
  "%s, as in the manual",
  async ([, balancer], { skip }) => {
    if (balancer.lacks !== undefined) skip(`this machine lacks ${balancer.lacks}`);
    const { commands } = await tryThrough(bed, balancer, SEED, /^(export|hints drain|restore)$/);
    expect(commands).toMatchObject({ done: 3, faults: [] });
  },
);

for (const [name, balancer] of Object.entries(balancers()))
  test.runIf(isLinux)(
    `${name} carries large values in both directions and each write once, while it is reloaded`,
    { tags: balancer.tls ? ["long"] : [] },
    async ({ skip }) => {
      if (balancer.lacks !== undefined) skip(`this machine lacks ${balancer.lacks}`);
      await tryReloads(bed, balancer);
    },
  );
