import process from "node:process";
import { expect, test } from "vitest";
import { Supervisor } from "./supervisor.ts";

test("a node ends if its parent process dies while the node starts", async () => {
  // The test runner reports over the same channel, so nothing is awaited while it seems to be closed.
  const { connected } = process;
  process.connected = false;
  const supervisor = new Supervisor();
  supervisor.leave();
  process.connected = connected;
  expect(supervisor.isStopAsked).toBe(true);
  expect(await supervisor.stopAsked).toContain("is gone");
});
