import { VirtualTime } from "@coterie/core/testing";
import { Error_Code } from "@coterie/wire";
import { expect, it } from "vitest";
import { LoadWatch } from "./load-watch.ts";

function refusal(why: string): object {
  const message = `this node has ${why}, and takes no more at present: nothing was done`;
  const body = { case: "error", value: { code: Error_Code.OVERLOADED, message } };
  return { responses: [{ $typeName: "coterie.v1.ClientReply", body }] };
}

it("a refusal needs something busy or a fixed limit", () => {
  const time = new VirtualTime();
  const watch = new LoadWatch(time);
  const thread = {};
  watch.noteFrame("n1", refusal("9 requests of 90 bytes under way"));
  watch.beginWait(thread);
  time.advance(100);
  watch.noteFrame("n2", refusal("more work than it can begin"));
  watch.endWait(thread);
  time.advance(2_000);
  watch.noteFrame("n3", refusal("more work than it can begin"));
  expect(watch.idleRefusals).toEqual([expect.stringMatching(/^n3 has refused/)]);
});
