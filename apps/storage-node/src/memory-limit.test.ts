import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir, totalmem } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { nodeSettingsSchema } from "./config/node-settings.ts";
import { memoryLimit, withinMemory } from "./memory-limit.ts";

vi.mock("@coterie/storage-sqlite", async (original) => ({
  ...(await original<object>()),
  defaultShards: () => 24,
}));

let data: string;
beforeEach(() => {
  data = mkdtempSync(join(tmpdir(), "coterie-memory-"));
});
afterEach(() => rmSync(data, { recursive: true }));

function fitted(limitMiB: number, given: object = {}) {
  const settings = nodeSettingsSchema.parse({ data, ...given });
  const { config, warning } = withinMemory(settings, limitMiB * 2 ** 20);
  return [config["shards-default"], Math.round(config["cache-bytes"] / 2 ** 20), warning];
}

test.each([
  [65_536, 24, 64],
  [4_096, 12, 64],
  [512, 1, 64],
  [342, 1, 30],
])("on 96 cores with %i MiB, a new node takes %i shards and caches %i MiB", (limit, ...chosen) => {
  expect(fitted(limit)).toEqual([...chosen, undefined]);
});

test("settings that were given stay, and the warning names both figures", () => {
  expect(fitted(512, { "cache-bytes": 2 ** 30 })).toEqual([
    1,
    1_024,
    "with 1 shard and a cache of 1024 MiB, it needs about 1734 MiB of memory, and may use 512 MiB: raise the limit, or lower cache-bytes",
  ]);
  expect(fitted(512, { shards: 8 })[2]).toMatch(/^with 8 shards .* with fewer shards$/);
});

test("the shards of an existing directory count", () => {
  writeFileSync(join(data, "shard-0-of-24.sqlite"), "");
  expect(fitted(512)[2]).toMatch(/^with 24 shards and a cache of 0 MiB, it needs about 3750 MiB/);
});

test.each([
  [512, 512],
  [0, totalmem()],
  [2 ** 64, totalmem()],
])("if Node.js reports a limit of %d, the node has %d", (reported, expected) => {
  vi.spyOn(process, "constrainedMemory").mockReturnValueOnce(reported);
  expect(memoryLimit()).toBe(expected);
});
