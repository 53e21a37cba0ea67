import { existsSync } from "node:fs";
import { join } from "node:path";
import { type Browser, chromium } from "playwright-core";
import { expect } from "vitest";

export type { Browser, Locator, Page } from "playwright-core";

const executablePath = (process.env["PATH"] ?? "")
  .split(":")
  .flatMap((folder) =>
    ["chromium", "chromium-browser", "google-chrome"].map((name) => join(folder, name)),
  )
  .find((path) => existsSync(path));

/** Whether tests in a browser are skipped. CI has one. */
export const isMissing = executablePath === undefined && process.env["CI"] === undefined;
export const SKIPPED = isMissing ? " (skipped: there is no Chromium on the PATH)" : "";

/** Nothing but the page is loaded: the browser asks nobody else. */
const QUIET = [
  "--disable-gpu",
  "--disable-quic",
  "--no-first-run",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
];

export function launch(): Promise<Browser> {
  return chromium.launch({ executablePath: executablePath!, args: QUIET });
}

/**
 * Like `expect`, but looks again until the page shows what is expected. A page draws some time after an event, and its
 * picture only when it has measured the room for it.
 */
export function expectShown<T>(look: () => T): ReturnType<typeof expect.poll<T>> {
  return expect.poll(look, { timeout: 30_000 });
}
