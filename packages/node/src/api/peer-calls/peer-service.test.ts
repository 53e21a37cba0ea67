import { VirtualTime } from "@coterie/core/testing";
import { CountBucketsSchema, create, Error_Code } from "@coterie/wire";
import { expect, test } from "vitest";
import type { Answerers } from "../../cluster/core/feature.ts";
import type { NodeEvent } from "../../node-event.ts";
import { PeerService, type PeerServiceParts } from "./peer-service.ts";

async function askSelf(countBuckets: Answerers["countBuckets"]) {
  const time = new VirtualTime();
  const events: NodeEvent[] = [];
  const parts = {
    config: { address: "n1:7400" },
    timers: time,
    cluster: {},
    installedRing: {},
    onEvent: (event: NodeEvent) => events.push(event),
    answerers: { countBuckets },
  };
  const service = new PeerService(parts as unknown as PeerServiceParts);
  const asked = service.answerSelf(
    { case: "countBuckets", value: create(CountBucketsSchema) },
    500,
  );
  await time.run(500);
  return { result: await Promise.race([asked, "still waiting"]), events };
}

test("a call of a node to itself ends at its timeout if the disk hangs", async () => {
  const { result } = await askSelf(() => new Promise(() => {}));
  expect(result).toMatchObject({ type: "lost" });
});

test("an answerer that throws gives its own node an error, and the fault is reported", async () => {
  const { result, events } = await askSelf(() => Promise.reject(new Error("a bug")));
  expect(result).toMatchObject({ reply: { body: { value: { code: Error_Code.INTERNAL } } } });
  expect(events).toMatchObject([{ type: "fault" }]);
});
