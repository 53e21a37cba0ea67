import { ReplicaService } from "@coterie/wire";
import { expect, onTestFinished, test } from "vitest";
import { Cable } from "../test/cable.ts";
import { echoed, linkTo, merge, TestNode } from "../test/node.ts";
import { GrpcDialer, type GrpcDialerOptions } from "./grpc-dialer.ts";

const VALUE = new TextEncoder().encode('{"colour":"green"},'.repeat(4_000));

/** Returns a function that has the value echoed, and says which share of its size was sent for that. */
async function echoing(
  options: GrpcDialerOptions,
  isCostly: () => boolean,
): Promise<() => Promise<number>> {
  const node = new TestNode();
  const address = await node.listen();
  const cable = await Cable.to(() => address);
  const dialer = new GrpcDialer(ReplicaService.method.exchange, options);
  const link = linkTo(cable.address, { dialer, isCostly, limits: { connectTimeoutMs: 60_000 } });
  onTestFinished(() => {
    link.close();
    node.stop();
    return cable.close();
  });
  return async () => {
    const before = cable.sentBytes;
    const result = await link.call(merge(VALUE), 60_000);
    expect(result.type === "reply" && echoed(result.reply)).toEqual(VALUE);
    return (cable.sentBytes - before) / VALUE.length;
  };
}

test("an open session compresses from the moment at which its link becomes costly", async () => {
  let isCostly = false;
  const sentShare = await echoing({ compresses: true }, () => isCostly);
  expect(await sentShare()).toBeGreaterThan(1);
  isCostly = true;
  expect(await sentShare()).toBeLessThan(0.1);
});

test("nothing is compressed by default", async () => {
  const sentShare = await echoing({}, () => true);
  expect(await sentShare()).toBeGreaterThan(1);
});
