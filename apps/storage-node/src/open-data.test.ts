import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { nodeSettingsSchema } from "./config/node-settings.ts";
import { openData } from "./open-data.ts";

test("a new directory gets the default number of shards, and keeps it under another default", async () => {
  const data = mkdtempSync(join(tmpdir(), "coterie-open-data-"));
  onTestFinished(() => rmSync(data, { recursive: true }));
  for (const count of [2, 1]) {
    const config = nodeSettingsSchema.parse({ data, "shards-default": count });
    const { shards, close } = await openData(config, () => {});
    await close();
    expect(shards).toHaveLength(2);
  }
});
