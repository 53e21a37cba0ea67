import { SeededRandom } from "@coterie/core";
import { VirtualTime } from "@coterie/core/testing";
import { SessionServer } from "@coterie/peer-session";
import { MemoryNetwork } from "@coterie/peer-session/testing";
import {
  create,
  Error_Code,
  type NodeHello,
  NodeHelloSchema,
  type PeerCall,
  type PeerReply,
  PeerReplySchema,
  ReadRowResultSchema,
  ReadRowSchema,
  Refusal,
} from "@coterie/wire";
import { expect, test } from "vitest";
import { failure } from "../../local/wire/failure.ts";
import { Peers } from "./peers.ts";

test("a node that refuses quickly is not asked before one that works", async () => {
  const time = new VirtualTime();
  const network = new MemoryNetwork({ time });
  const answers: Record<string, PeerReply["body"][]> = {
    refuses: [
      { case: "error", value: failure(Error_Code.OVERLOADED, "too many requests") },
      { case: "read", value: create(ReadRowResultSchema, { refusal: Refusal.STORAGE }) },
    ],
    works: [{ case: "read", value: create(ReadRowResultSchema) }],
  };
  for (const [nodeId, bodies] of Object.entries(answers)) {
    const server = new SessionServer<NodeHello, PeerCall, PeerReply>({
      clock: time,
      timers: time,
      greet: () => ({ hello: create(NodeHelloSchema, { nodeId }) }),
      handle: ({ id }) => create(PeerReplySchema, { id, body: bodies[id % bodies.length]! }),
      reject: ({ id }) => create(PeerReplySchema, { id }),
    });
    network.listen(nodeId, server);
  }
  network.delay("works", "asks", 1);
  const peers = new Peers({
    clock: time,
    timers: time,
    random: new SeededRandom(1),
    dialer: network.dialer("asks"),
    onEvent: () => {},
  });
  peers.hooks = {
    hello: () => create(NodeHelloSchema),
    check: () => undefined,
    onUp: () => {},
  };
  const ids = Object.keys(answers);
  for (const id of ids) peers.connectTo(id, id);
  for (let i = 0; i < 50; i++) {
    for (const id of ids) void peers.call(id, { case: "read", value: create(ReadRowSchema) }, 100);
    await time.run(10);
  }
  expect(peers.rank(ids)).toEqual(["works", "refuses"]);
  peers.close();
});

test("idle times neither raise phi nor make it slow to rise", async () => {
  const time = new VirtualTime();
  const network = new MemoryNetwork({ time });
  const hello = create(NodeHelloSchema, { idleHeartbeatMs: 20_000 });
  const ports = { clock: time, timers: time, random: new SeededRandom(1) };
  const server = new SessionServer<NodeHello, PeerCall, PeerReply>({
    ...ports,
    greet: () => ({ hello }),
    idleHeartbeatMs: () => 20_000,
    handle: ({ id }) => create(PeerReplySchema, { id }),
    reject: ({ id }) => create(PeerReplySchema, { id }),
  });
  network.listen("b", server);
  const peers = new Peers({ ...ports, dialer: network.dialer("a"), onEvent: () => {} });
  peers.hooks = { hello: () => hello, check: () => undefined, onUp: () => {} };
  peers.connectTo("b", "b");
  await time.run(610_000);
  expect(peers.phi("b")).toBeLessThan(0.1);
  network.hang("a", "b");
  void peers.call("b", { case: "read", value: create(ReadRowSchema) }, 5_000);
  await time.run(1_500);
  expect(peers.phi("b")).toBeGreaterThan(3);
  peers.close();
});
