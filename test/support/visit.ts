import { spawnSync } from "node:child_process";
import { type Browser, chromium, type Page } from "playwright-core";
import { expect, type TestContext } from "vitest";
import { CoterieProcess } from "./coterie-process.ts";
import { PATIENCE_MS } from "./eventually.ts";

/** Starts Chromium. Outside CI, a machine without it skips the test. */
export function launchBrowser(skip: TestContext["skip"]): Promise<Browser> {
  const found = spawnSync("sh", ["-c", "command -v chromium || command -v google-chrome"]);
  const executablePath = found.stdout.toString().trim();
  if (executablePath === "" && !process.env["CI"]) skip("there is no Chromium on the PATH");
  const args = ["--disable-gpu", "--disable-background-networking", "--disable-component-update"];
  return chromium.launch({ executablePath, args });
}

/** Runs a command that serves a page, and opens that in Chromium. The page must report no unexpected error. */
export async function visit(
  command: readonly string[],
  skip: TestContext["skip"],
  use: (page: Page, server: CoterieProcess) => Promise<void>,
  expectedErrors?: RegExp,
): Promise<void> {
  const browser = await launchBrowser(skip);
  const server = new CoterieProcess([...command, "--no-open", "--port", "0"]);
  try {
    const page = await browser.newPage({ reducedMotion: "reduce" });
    page.setDefaultTimeout(PATIENCE_MS);
    const errors: string[] = [];
    page.on("pageerror", ({ message }) => errors.push(message));
    page.on("console", (said) => said.type() === "error" && errors.push(said.text()));
    await page.goto(await server.firstLine());
    await use(page, server);
    expect(errors.filter((error) => !expectedErrors?.test(error))).toEqual([]);
  } finally {
    await browser.close();
    server.signal("SIGCONT");
    server.signal("SIGTERM");
    await server.finished;
  }
}
