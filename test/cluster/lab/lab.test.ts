import { test } from "vitest";
import { visit } from "../../support/visit.ts";

test("a visitor of the page that coterie lab serves can bet and see what comes", ({ skip }) =>
  visit(["lab"], skip, async (page) => {
    await page.locator("fieldset.bet button").first().click();
    await page.locator("p.bet").waitFor();
  }));
