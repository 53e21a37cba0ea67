import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { root } from "../workspace.ts";
import { commandsPage } from "./commands-page.ts";
import { definedCommands } from "./defined-commands.ts";
import { jsonPage } from "./json-page.ts";
import { limitsPage } from "./limits-page.ts";
import { sdkOptionsPage } from "./sdk-options-page.ts";

test.each<[string, () => Promise<string>]>([
  ["reference/commands.md", async () => commandsPage(await definedCommands())],
  ["reference/json-output.md", async () => jsonPage(await definedCommands())],
  ["reference/sdk-options.md", sdkOptionsPage],
  ["internals/limits.md", limitsPage],
])(
  "%s says what the code defines (--update renews it)",
  async (name, generate) => {
    const page = join(root, "docs", name);
    const [introduction] = readFileSync(page, "utf8").split("-->");
    await expect(`${introduction}-->\n\n${await generate()}\n`).toMatchFileSnapshot(page);
  },
  180_000,
);
