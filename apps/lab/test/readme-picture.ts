// Makes docs/lab.png, the picture of the README, from the built page. Run it with `pnpm picture`.
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { carts } from "../src/scenes/carts.ts";
import { launch } from "./browser.ts";

const swatch = (style: string): string =>
  `<i style="display:inline-block;width:26px;height:12px;margin:0 6px 0 18px;${style}"></i>`;
/** The page explains these in its steps, which the picture lacks. */
const LEGEND = `<p style="position:relative;top:-17px;margin:0;text-align:center;font-size:13px">
  ${swatch("border:1.5px solid #18181b")}replica of the cart${swatch("background:#ffd83d")}stored value
  ${swatch("border:2px solid #ffd83d")}hint, kept for the nodes after →${swatch("height:4px;border-top:2px dotted #555")}cut link</p>`;

const browser = await launch();
try {
  const page = await browser.newPage({
    viewport: { width: 860, height: 860 },
    deviceScaleFactor: 1.5,
    reducedMotion: "reduce",
  });
  await page.goto(
    `${pathToFileURL(join(import.meta.dirname, "../dist/page/index.html"))}#${carts.id}`,
  );
  await page.locator(".bet button").first().click();
  // The network is cut, and both sides have written.
  for (const { button } of carts.steps.slice(0, 2))
    await page.getByRole("button", { name: button }).click();
  await page.getByRole("button", { name: carts.steps[2]!.button, disabled: false }).waitFor();
  await page
    .locator(".stage")
    .evaluate((stage, html) => stage.insertAdjacentHTML("beforeend", html), LEGEND);
  await page
    .locator(".stage")
    .screenshot({ path: join(import.meta.dirname, "../../../docs/lab.png") });
} finally {
  await browser.close();
}
