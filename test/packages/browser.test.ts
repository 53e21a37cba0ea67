import { join } from "node:path";
import { expect, test } from "vitest";
import { PATIENCE_MS } from "../support/eventually.ts";
import { launchBrowser } from "../support/visit.ts";

const PACKAGES = join(import.meta.dirname, "../../packages");

/** The built modules are loaded as they are. No bundler can supply what only Node has. */
const imports = Object.fromEntries(
  ["core", "hash-ring", "merkle-tree", "phi-accrual", "vector-clock"].map((name) => [
    `@coterie/${name}`,
    `/${name}/dist/index.js`,
  ]),
);

const HASHING = `
  import { HashRing, Ring } from "@coterie/hash-ring";
  import { MerkleIndex } from "@coterie/merkle-tree";

  console.log(new HashRing([..."abcdef"], { replicas: 2 }).replicas("user:0").join(""));
  console.log(Ring.build(["a"], { n: 3 }).partitionOf("abc").toString(16));

  const index = MerkleIndex.load(new MerkleIndex([["a", "1"], ["b", "2"]]).save());
  console.log((await index.compare(new MerkleIndex([["a", "1"], ["b", "3"]]))).different.join());`;

const WITHOUT_HASH = `
  import { PeerMonitor } from "@coterie/phi-accrual";
  import { Versioned } from "@coterie/vector-clock";

  localStorage.note = JSON.stringify(new Versioned().write("milk"));
  const [here, there] = ["tea", "eggs"].map((text) => Versioned.fromJSON(localStorage.note).write(text));
  console.log(here.merge(there).values.sort().join());

  const monitor = new PeerMonitor({ heartbeatIntervalMs: 50 });
  for (const event of ["up", "down"]) monitor.on(event, (peer) => console.log(peer, event));
  monitor.heartbeat("server");`;

test("rings, versions, Merkle trees and the monitor of peers run in a browser, under the policies of their READMEs", async ({
  skip,
  onTestFinished,
}) => {
  const browser = await launchBrowser(skip);
  onTestFinished(() => browser.close());
  const expectPage = async (
    script: string,
    sources: string,
    expected: unknown[],
  ): Promise<void> => {
    const page = await browser.newPage();
    const said: string[] = [];
    page.on("console", (message) => message.type() !== "error" && said.push(message.text()));
    page.on("pageerror", ({ message }) => said.push(message));
    const body = `<!doctype html>
      <script type="importmap" nonce="page">${JSON.stringify({ imports })}</script>
      <script type="module" nonce="page">${script}</script>`;
    const policy = `default-src 'none'; script-src 'nonce-page' ${sources}`;
    const headers = { "content-security-policy": policy };
    // All requests are answered here. None leaves the browser.
    await page.route("**/*", (route) => {
      const { pathname } = new URL(route.request().url());
      return pathname.endsWith(".js")
        ? route.fulfill({ path: join(PACKAGES, pathname) })
        : route.fulfill({ contentType: "text/html", headers, body });
    });
    await page.goto("http://packages.invalid/");
    await expect.poll(() => said, { timeout: PATIENCE_MS }).toEqual(expected);
  };
  await expectPage(HASHING, "'self' 'wasm-unsafe-eval'", [
    // The same placements as in the tests under Node.
    "ba",
    'CoterieWarning: Ring.build has no option "n", and ignores it. Did you mean "replicas"?',
    "44b",
    "b",
  ]);
  await expectPage(WITHOUT_HASH, "'self'", ["eggs,tea", "server up", "server down"]);
  await expectPage(HASHING, "'self'", [
    expect.stringContaining("add 'wasm-unsafe-eval' to its script-src"),
  ]);
});
