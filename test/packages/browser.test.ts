import { join } from "node:path";
import { expect, test } from "vitest";
import { PATIENCE_MS } from "../support/eventually.ts";
import { launchBrowser } from "../support/visit.ts";

const PACKAGES = join(import.meta.dirname, "../../packages");

/** The built modules are loaded as they are. No bundler can supply what only Node has. */
const imports = Object.fromEntries(
  ["core", "hash-ring", "merkle-tree", "phi-accrual", "vector-clock"].flatMap((name) => [
    [`@coterie/${name}`, `/${name}/dist/index.js`],
    [`@coterie/${name}/internal`, `/${name}/dist/internal.js`],
  ]),
);

const PAGE = `<!doctype html>
<script type="importmap">${JSON.stringify({ imports })}</script>
<script type="module">
  import { HashRing, Ring } from "@coterie/hash-ring";
  import { MerkleIndex } from "@coterie/merkle-tree";
  import { PeerMonitor } from "@coterie/phi-accrual";
  import { Versioned } from "@coterie/vector-clock";

  console.log(new HashRing([..."abcdef"], { replicas: 2 }).replicas("user:0").join(""));
  console.log(Ring.build(["a"], { n: 3 }).partitionOf("abc").toString(16));

  localStorage.note = JSON.stringify(new Versioned().write("milk"));
  const [here, there] = ["tea", "eggs"].map((text) => Versioned.fromJSON(localStorage.note).write(text));
  console.log(here.merge(there).values.sort().join());

  const index = MerkleIndex.load(new MerkleIndex([["a", "1"], ["b", "2"]]).save());
  console.log((await index.compare(new MerkleIndex([["a", "1"], ["b", "3"]]))).different.join());

  const monitor = new PeerMonitor({ heartbeatIntervalMs: 50 });
  for (const event of ["up", "down"]) monitor.on(event, (peer) => console.log(peer, event));
  monitor.heartbeat("server");
</script>`;

test("rings, versions, Merkle trees and the monitor of peers run in a browser", async ({
  skip,
}) => {
  const browser = await launchBrowser(skip);
  try {
    const page = await browser.newPage();
    const said: string[] = [];
    page.on("console", (message) => said.push(message.text()));
    page.on("pageerror", ({ message }) => said.push(message));
    // All requests are answered here. None leaves the browser.
    await page.route("**/*", (route) => {
      const { pathname } = new URL(route.request().url());
      return pathname.endsWith(".js")
        ? route.fulfill({ path: join(PACKAGES, pathname) })
        : route.fulfill({ contentType: "text/html", body: PAGE });
    });
    await page.goto("http://packages.invalid/");
    await expect
      .poll(() => said, { timeout: PATIENCE_MS })
      .toEqual([
        // The same placements as in the tests under Node.
        "ba",
        'CoterieWarning: Ring.build has no option "n", and ignores it. Did you mean "replicas"?',
        "44b",
        "eggs,tea",
        "b",
        "server up",
        "server down",
      ]);
  } finally {
    await browser.close();
  }
});
