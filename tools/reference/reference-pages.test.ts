import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { root } from "../workspace.ts";
import { commandsPage } from "./commands-page.ts";
import { CONCEPT_PICTURES } from "./concept-pictures.ts";
import { definedCommands } from "./defined-commands.ts";
import { jsonPage } from "./json-page.ts";
import { limitsPage } from "./limits-page.ts";
import { sdkOptionsPage } from "./sdk-options-page.ts";

test.each<[string, () => Promise<string>]>([
  ["reference/commands.md", async () => commandsPage(await definedCommands())],
  ["reference/json-output.md", async () => jsonPage(await definedCommands())],
  ["reference/sdk-options.md", sdkOptionsPage],
  ["internals/traffic-control.md", limitsPage],
])(
  "%s says what the code defines (--update renews it)",
  async (name, generate) => {
    const page = join(root, "docs", name);
    const [introduction] = readFileSync(page, "utf8").split("-->");
    await expect(`${introduction}-->\n\n${await generate()}\n`).toMatchFileSnapshot(page);
  },
  180_000,
);

test.each(Object.entries(CONCEPT_PICTURES))(
  "concepts/%s.svg shows what the packages do (--update renews it)",
  (name, draw) => expect(draw()).toMatchFileSnapshot(join(root, "docs/concepts", `${name}.svg`)),
);
