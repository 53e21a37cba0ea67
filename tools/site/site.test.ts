import { execFile } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, test } from "vitest";
import { launchBrowser } from "../../test/support/visit.ts";
import { root } from "../workspace.ts";

const site = mkdtempSync(join(tmpdir(), "coterie-site-"));
/** The built files, by their paths on a server that has the site in a folder. */
const files = new Map<string, Buffer>();
const server = createServer(({ url }, response) => {
  const path = url!.split("?")[0]!;
  if (path.endsWith(".css")) response.setHeader("content-type", "text/css");
  response.writeHead(files.has(path) ? 200 : 404).end(files.get(path));
});

beforeAll(async () => {
  const command = ["--import", "tsx", "tools/site/build-site.ts", "--out", site];
  await promisify(execFile)(process.execPath, command, { cwd: root });
  for (const entry of readdirSync(site, { recursive: true, withFileTypes: true })) {
    const file = join(entry.parentPath, entry.name);
    if (entry.isFile()) files.set(file.replace(site, "/manual"), readFileSync(file));
  }
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
}, 300_000);

afterAll(() => {
  server.close();
  rmSync(site, { recursive: true, force: true });
});

/** Whether a link within the site leads to no file, or to no anchor in it. */
function isBroken(link: string, from = "/manual/"): boolean {
  const { protocol, pathname, hash } = new URL(link, `file://${from}`);
  if (protocol !== "file:") return false;
  const target = files.get(decodeURIComponent(pathname));
  if (target === undefined) return true;
  return hash !== "" && !target.includes(` id="${decodeURIComponent(hash.slice(1))}"`);
}

test("every link, anchor and image leads to something in the site", () => {
  const links = [...files]
    .filter(([path]) => path.endsWith(".html"))
    .flatMap(([path, html]) =>
      [...String(html).matchAll(/<(?:a|img|link|script)\b[^>]* (?:href|src)="([^"]*)"/g)].map(
        ([, link]) => ({ path, link: link! }),
      ),
    );
  expect(links.some(({ link }) => link.endsWith(".ts.html"))).toBe(true);
  expect(links.filter(({ path, link }) => isBroken(link, path))).toEqual([]);
});

test.for(["files", "a server"])(
  "a reader finds pages by menu and search, from %s",
  { timeout: 180_000 },
  async (origin, { skip, onTestFinished }) => {
    const { port } = server.address() as AddressInfo;
    const base =
      origin === "files" ? `${pathToFileURL(site)}/` : `http://127.0.0.1:${port}/manual/`;
    const browser = await launchBrowser(skip);
    onTestFinished(() => browser.close());
    const page = await browser.newPage({ reducedMotion: "reduce" });
    const errors: string[] = [];
    page.on("pageerror", ({ message }) => errors.push(message));
    const linksIn = async (selector: string): Promise<string[]> => {
      const urls = await page
        .locator(`${selector} a`)
        .evaluateAll((all) => all.map(({ href }) => href));
      return urls.map((url) => url.replace(base, ""));
    };
    const search = async (words: string): Promise<string[]> => {
      await page.locator("#tsd-search-input").fill(words);
      return (await linksIn("#tsd-search-results")).slice(0, 10);
    };

    await page.goto(`${base}docs/reference/sdk.html`);
    await page.locator(".site-menu").getByText("For contributors").waitFor();
    const menu = await linksIn(".site-menu");
    expect(menu.filter((link) => isBroken(link))).toEqual([]);
    for (const name of ["docs/tutorial", "docs/reference/commands", "docs/internals/architecture"])
      expect(menu).toContain(`${name}.html`);

    await page.getByRole("button", { name: "Search" }).click();
    expect(await search("undo")).toContain("docs/reference/commands.html#coterie-undo");
    expect((await search("undo"))[0]).toBe("docs/backup.html#undo-wrong-writes");
    expect((await search("timeout"))[0]).toMatch(/^docs\/(sdk|buckets-and-requests)\.html#/);
    expect(await search("slow node")).toContainEqual(
      expect.stringMatching(/^docs\/[\w-]+\.html#.*slow/),
    );
    expect(await search("--keep-for")).toContain("docs/reference/commands.html#coterie-backup");
    expect(await search("CoterieError")).toContainEqual(expect.stringMatching(/^classes\//));
    expect(await search("<b>(*[\\")).toEqual([]);

    await search("Routing and retries");
    await page.locator('#tsd-search-results a[href*="reference/sdk.html#"]').first().click();
    await page.getByRole("dialog").waitFor({ state: "hidden" });

    await page.getByRole("button", { name: "Search" }).click();
    const [, second] = await search("undo");
    await page.keyboard.press("ArrowDown");
    await page.keyboard.press("Enter");
    await page.waitForURL(base + second);
    expect(errors).toEqual([]);
  },
);
