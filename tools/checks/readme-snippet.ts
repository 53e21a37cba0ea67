import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";

function readmeIn(folder: string): string {
  const path = join(folder, "README.md");
  return existsSync(path) ? readFileSync(path, "utf8") : "";
}

/** The first TypeScript block of the README in `folder`, if there is one. */
export function readmeSnippet(folder: string): string | undefined {
  return /^```ts\n([\s\S]*?)^```/m.exec(readmeIn(folder))?.[1];
}

/** If a block of text directly follows that block, the snippet must print exactly this. */
export function whyOtherOutput(folder: string, printed: string): string | undefined {
  const [, promised = printed] =
    /^```ts\n[\s\S]*?^```\n(?:\n```text\n([\s\S]*?)^```)?/m.exec(readmeIn(folder)) ?? [];
  return printed === promised
    ? undefined
    : `its README promises\n${promised}but it prints\n${printed}`;
}
