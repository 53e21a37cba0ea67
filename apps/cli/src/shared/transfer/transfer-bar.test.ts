import { GrpcServer } from "@coterie/transport-grpc";
import { AdminService } from "@coterie/wire";
import { expect, onTestFinished, test, vi } from "vitest";
import type { Terminal } from "../output/terminal.ts";
import { clusterTransferBar, transferBar } from "./transfer-bar.ts";

test.each([
  [false, ["15 %, 300 records so far\n", "30 %, 600 records so far\n"]],
  [true, []],
])(
  "without a terminal, a long transfer prints its progress, unless --json is set (%s)",
  (json, expected) => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const lines: string[] = [];
    const terminal = {
      stderr: { write: (text: string) => lines.push(text) },
    } as unknown as Terminal;
    const bar = transferBar(terminal, 200, { json });
    for (let second = 1; second <= 70; second++) {
      vi.advanceTimersByTime(1_000);
      bar.update(second, 10 * second);
    }
    expect(lines).toEqual(expected);
  },
);

test("a long transfer says once that it waits, if a node is at its capacity", async () => {
  const getStatus = async () => ({ nodes: [{}, { atCapacity: { forMs: 3_000 } }] });
  const server = new GrpcServer().addService(AdminService, { getStatus });
  await server.bind("127.0.0.1:0");
  onTestFinished(() => void server.stop());
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  onTestFinished(() => void vi.useRealTimers());
  const lines: string[] = [];
  await new Promise((said) => {
    const terminal = { stderr: { write: (text: string) => said(lines.push(text)) } };
    const options = { cluster: server.address!, timeoutMs: 1_000 };
    onTestFinished(clusterTransferBar(terminal as unknown as Terminal, 200, options).stop);
    vi.advanceTimersByTime(60_000);
  });
  expect(lines).toEqual([expect.stringMatching(/at its capacity: this command waits for room/)]);
});
