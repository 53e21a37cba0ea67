import { create } from "@bufbuild/protobuf";
import type { Identity } from "@coterie/core";
import { NodeHelloSchema } from "@coterie/wire";
import { expect, test } from "vitest";
import type { Lives } from "../../local/storage/lives.ts";
import type { Cluster } from "./cluster.ts";
import { Greeting } from "./greeting.ts";

const certified = (kind: Identity["kind"], name: string): Identity => ({
  ...{ cluster: "shop", kind, name, isAdmin: false },
});

/** Why a node refuses one that calls itself n2. */
function refusalOf(identity: Identity | undefined, needsIdentity = true): string | undefined {
  const cluster: Pick<Cluster, "clusterId" | "hello"> = {
    clusterId: new Uint8Array(16),
    hello: (answer) => create(NodeHelloSchema, { nodeId: "n1", ...answer }),
  };
  const lives: Pick<
    Lives,
    "numberOf" | "addressOfLaterLife" | "outbid" | "endedBefore" | "follow" | "wentBack"
  > = {
    numberOf: () => 0,
    addressOfLaterLife: () => undefined,
    wentBack: () => undefined,
    outbid: () => {},
    endedBefore: () => [],
    follow: () => {},
  };
  const greeting = new Greeting({
    cluster,
    helloCheck: { whyRefused: () => undefined, remember: () => {} },
    lives: lives as Lives,
    peers: { up: () => [] },
    needsIdentity,
    onEvent: () => {},
  });
  return greeting.greet(create(NodeHelloSchema, { nodeId: "n2" }), identity).refused;
}

test("a node must have the certificate of the id that it uses", () => {
  expect(refusalOf(certified("node", "n2"))).toBeUndefined();
  expect(refusalOf(certified("node", "n3"))).toMatch(/certificate of node n3: only node n2/);
  expect(refusalOf(certified("user", "n2"))).toMatch(/certificate of user n2/);
  expect(refusalOf(undefined)).toMatch(/node n2 has not proved who it is/);
});

test("where TLS is optional, a node may come without a certificate, but not with a wrong one", () => {
  expect(refusalOf(undefined, false)).toBeUndefined();
  expect(refusalOf(certified("node", "n3"), false)).toMatch(/certificate of node n3/);
});
