// Lets the windows of a session grow with large replies, and then sends large values in both directions.
import { create } from "@bufbuild/protobuf";
import { systemClock, systemRandom, systemTimers } from "@coterie/core";
import { PeerLink, SessionServer } from "@coterie/peer-session";
import { NodeHelloSchema, PeerCallSchema, PeerReplySchema, ReplicaService } from "@coterie/wire";
import { approximateBytes, GrpcDialer, GrpcServer } from "../../dist/index.js";

const large = new Uint8Array(1 << 20);
const common = { clock: systemClock, timers: systemTimers, limits: { silenceMs: 15_000 } };
const reply = () => create(PeerReplySchema, { body: { case: "read", value: { versions: large } } });
const exchange = new SessionServer({
  ...common,
  greet: () => ({ hello: create(NodeHelloSchema) }),
  handle: reply,
  reject: reply,
  weighReply: approximateBytes,
});
const { address } = await new GrpcServer()
  .addService(ReplicaService, { exchange })
  .bind("127.0.0.1:0");
const link = new PeerLink({
  ...common,
  random: systemRandom,
  address,
  dialer: new GrpcDialer(ReplicaService.method.exchange),
  hello: () => create(NodeHelloSchema),
  check: () => undefined,
  weigh: approximateBytes,
});
const results = [];
for (const row of [new Uint8Array(1), large]) {
  const call = create(PeerCallSchema, { body: { case: "merge", value: { row } } });
  results.push(...(await Promise.all(Array.from({ length: 35 }, () => link.call(call, 30_000)))));
}
console.log(results.find(({ type }) => type !== "reply")?.reason ?? `${results.length} replies`);
process.exit();
