// Lets the windows of a session grow with large replies, and then sends large values in both directions. It prints
// how much has arrived at each end.
import assert from "node:assert";
import { create } from "@bufbuild/protobuf";
import { systemClock, systemRandom, systemTimers } from "@coterie/core";
import { PeerLink, SessionServer } from "@coterie/peer-session";
import {
  type NodeHello,
  NodeHelloSchema,
  type PeerCall,
  PeerCallSchema,
  type PeerReply,
  PeerReplySchema,
  ReplicaService,
} from "@coterie/wire";
import { approximateBytes, GrpcDialer, GrpcServer } from "../../dist/index.js";

const large = new Uint8Array(1 << 20);
const common = { clock: systemClock, timers: systemTimers, limits: { silenceMs: 15_000 } };
const reply = () => create(PeerReplySchema, { body: { case: "read", value: { versions: large } } });
const mebibytes = { calls: 0, replies: 0 };
const exchange = new SessionServer<NodeHello, PeerCall, PeerReply, NodeHello>({
  ...common,
  greet: () => ({ hello: create(NodeHelloSchema) }),
  handle({ body }) {
    if (body.case === "merge") mebibytes.calls += body.value.versions.length >> 20;
    return reply();
  },
  reject: reply,
  weighReply: approximateBytes,
});
const bound = await new GrpcServer().addService(ReplicaService, { exchange }).bind("127.0.0.1:0");
assert("address" in bound);
const link = new PeerLink<NodeHello, PeerCall, PeerReply, NodeHello>({
  ...common,
  random: systemRandom,
  address: bound.address,
  dialer: new GrpcDialer(ReplicaService.method.exchange),
  hello: () => create(NodeHelloSchema),
  check: () => undefined,
  weigh: approximateBytes,
});
for (const versions of [new Uint8Array(1), large]) {
  const call = create(PeerCallSchema, { body: { case: "merge", value: { versions } } });
  for (const result of await Promise.all(
    Array.from({ length: 35 }, () => link.call(call, 30_000)),
  )) {
    if (result.type !== "reply") throw new Error(result.reason);
    const { body } = result.reply;
    if (body.case === "read") mebibytes.replies += body.value.versions.length >> 20;
  }
}
console.log(`${mebibytes.calls} MiB of calls, ${mebibytes.replies} MiB of replies`);
process.exit();
