import { execFile } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import sirv from "sirv";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { launchBrowser } from "../../test/support/visit.ts";
import { root } from "../workspace.ts";
import { USUAL_NAMES } from "./search.ts";

const site = mkdtempSync(join(tmpdir(), "coterie-site-"));
/** The built files, by their paths on a server that has the site in a folder. */
const files = new Map<string, Buffer>();
const sendFile = sirv(site, { dev: true });
const server = createServer((request, response) => {
  request.url = request.url!.replace("/manual", "");
  sendFile(request, response);
});

async function buildSite(...flags: string[]): Promise<void> {
  const command = ["tools/site/build-site.ts", "--out", site, "--base", "/manual/", ...flags];
  await promisify(execFile)(process.execPath, ["--import", "tsx", ...command], {
    cwd: root,
    env: { ...process.env, NODE_ENV: "production" },
  });
  files.clear();
  for (const entry of readdirSync(site, { recursive: true, withFileTypes: true })) {
    const file = join(entry.parentPath, entry.name);
    if (entry.isFile()) files.set(file.replace(site, "/manual"), readFileSync(file));
  }
}

afterAll(() => rmSync(site, { recursive: true, force: true }));

/** Whether a link within the site leads to no file, or to no anchor in it. */
function isBroken(link: string, from = "/manual/"): boolean {
  const { protocol, pathname, hash } = new URL(link, `file://${from}`);
  if (protocol !== "file:") return false;
  const target = files.get(decodeURIComponent(pathname).replace(/\/$/, "/index.html"));
  if (target === undefined) return true;
  return hash !== "" && !target.includes(` id="${decodeURIComponent(hash.slice(1))}"`);
}

test("links whose targets stand at the end of their page are links", {
  timeout: 180_000,
}, async () => {
  await buildSite("--only", "docs/internals/theory.md");
  const written = readFileSync(join(root, "docs/internals/theory.md"), "utf8");
  const html = String(files.get("/manual/docs/internals/theory.html"));
  const labels = [...written.matchAll(/\[([\w ]+)\]\[[\w-]+\]/g)].map(([, label]) => label);
  expect(labels.length).toBeGreaterThan(0);
  expect(labels.filter((label) => !html.includes(`>${label}</a>`))).toEqual([]);
});

describe("in the whole site", { tags: "long" }, () => {
  beforeAll(async () => {
    await buildSite();
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    return () => void server.close();
  }, 600_000);

  test("every link, anchor and image leads to something", () => {
    const links = [...files]
      .filter(([path]) => path.endsWith(".html"))
      .flatMap(([path, html]) =>
        [...String(html).matchAll(/<(?:a|img|link|script)\b[^>]* (?:href|src)="([^"]*)"/g)].map(
          ([, link]) => ({ path, link: link! }),
        ),
      );
    expect(links.length).toBeGreaterThan(1_000);
    expect(links.filter(({ path, link }) => isBroken(link, path))).toEqual([]);
  });

  test("a reader finds pages by menu and search", { timeout: 180_000 }, async ({
    skip,
    onTestFinished,
  }) => {
    const base = `http://127.0.0.1:${(server.address() as AddressInfo).port}/manual/`;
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
    const expectFound = async (words: string, link: RegExp): Promise<void> => {
      await page.locator("#localsearch-input").fill(words);
      await expect
        .poll(async () => (await linksIn("#localsearch-list")).slice(0, 10), { timeout: 60_000 })
        .toContainEqual(expect.stringMatching(link));
    };

    await page.goto(base, { waitUntil: "networkidle" });
    expect(await page.locator("main").innerText()).toContain("coterie lab");
    const menu = await linksIn(".VPSidebar");
    for (const name of ["docs/tutorial", "docs/reference/commands", "docs/internals/architecture"])
      expect(menu).toContain(`${name}.html`);

    await page.getByRole("button", { name: "Search" }).click();
    await expectFound("getting started", /#getting-started$/);
    for (const [place, names] of Object.entries(USUAL_NAMES))
      await expectFound(names.split(", ")[0]!, new RegExp(`^${place}\\.html#`));
    await expectFound("bucket.transact", /^api\/.*#transact$/);
    await expectFound("bucket.get", /^api\/.*Bucket\.html#get$/);
    await expectFound("store.bucket()", /^api\/.*\/Store\.html#bucket$/);
    await expectFound("CoterieError.inDoubt", /^api\/.*\/CoterieError\.html#indoubt$/);
    await expectFound("transaction", /^docs\/transactions\.html#/);
    await expectFound("slow node", /^docs\/[\w-]+\.html#.*slow/);
    await expectFound("--keep-for", /^docs\/reference\/commands\.html#coterie-backup$/);
    await expectFound("CoterieError", /^api\//);
    await expectFound("undo", /^docs\/backup\.html#undo-wrong-writes$/);
    await page.locator('#localsearch-list a[href$="backup.html#undo-wrong-writes"]').click();
    await page.getByRole("heading", { name: "Undo wrong writes" }).waitFor();
    expect(errors).toEqual([]);
  });
});
