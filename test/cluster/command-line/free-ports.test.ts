import { createServer } from "node:net";
import { freePorts } from "@coterie/local-cluster";
import { expect, test, vi } from "vitest";

test("gives each port once, also while nobody listens there", async () => {
  vi.spyOn(Math, "random").mockReturnValue(0.5);
  const ports = [...(await freePorts(3)), ...(await freePorts(3))];
  expect(new Set(ports).size).toBe(6);
});

test("passes over a port where somebody listens", async () => {
  vi.spyOn(Math, "random").mockReturnValue(0.25);
  const [port] = await freePorts(1);
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(port! + 1, "127.0.0.1", resolve));
  try {
    expect(await freePorts(1)).not.toContain(port! + 1);
  } finally {
    server.close();
  }
});
