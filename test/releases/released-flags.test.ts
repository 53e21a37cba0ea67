import type { CommandUnknownOpts } from "@commander-js/extra-typings";
import { expect, test } from "vitest";
import { everyCommand } from "../support/every-command.ts";
import { fixture, LAST_RELEASE } from "./releases.ts";

interface ReleasedCommand {
  /** As in the help text: `coterie put [options] <bucket> <key> <value>`. */
  readonly usage: string;
  readonly flags: readonly string[];
}

/** Whether the command accepts these arguments. */
function takes(
  { registeredArguments: places }: CommandUnknownOpts,
  words: readonly string[],
): boolean {
  const isMany = places.at(-1)?.variadic === true;
  const required = places.filter((place) => place.required).length;
  return required <= words.length && (isMany || words.length <= places.length);
}

test("every command of the last release takes its arguments and flags", async () => {
  const released: Readonly<Record<string, ReleasedCommand>> = JSON.parse(
    fixture(LAST_RELEASE, "command-line.json"),
  );
  const commandsNow = await everyCommand();
  const refused: string[] = [];
  for (const [name, { usage, flags }] of Object.entries(released)) {
    if (name === "coterie") continue;
    const command = commandsNow.get(name);
    if (command === undefined) {
      refused.push(name);
      continue;
    }
    const known = new Set(["--help", ...command.options.map(({ long }) => long)]);
    refused.push(...flags.filter((flag) => !known.has(flag)).map((flag) => `${name} ${flag}`));
    const required = usage.match(/<[^>]+>/g) ?? [];
    const all = usage
      .replace("[options]", "")
      .replace("[command]", "")
      .match(/[<[][^>\]]+[>\]]/g);
    if (!takes(command, required) || !takes(command, all ?? [])) refused.push(usage);
  }
  expect(refused).toEqual([]);
});
