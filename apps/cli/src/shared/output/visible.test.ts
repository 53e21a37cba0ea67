import { expect, test } from "vitest";
import { printable, visible, visibleLines } from "./visible.ts";

const FORGED = "one\n[2] two\u001b[31m\u009b2J\u202e\r\u007f";

test("characters that could forge a line or control the terminal are escaped", () => {
  expect(visible(FORGED)).toBe("one\\n[2] two\\u001b[31m\\u009b2J\\u202e\\r\\u007f");
  expect(visible("grüße 👋 日本")).toBe("grüße 👋 日本");
});

test("a text of several lines keeps them", () => {
  expect(visibleLines("a\tb\nc\r\u0007")).toBe("a\tb\nc\\r\\u0007");
});

test("coterie's own colours stay, and other control sequences are escaped", () => {
  expect(printable("\u001b[1mbold\u001b[22m\n\u001b[2J\u001b]0;title\u0007[1m")).toBe(
    "\u001b[1mbold\u001b[22m\n\\u001b[2J\\u001b]0;title\\u0007[1m",
  );
});
