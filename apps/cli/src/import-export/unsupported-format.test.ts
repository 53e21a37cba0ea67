import { expect, test } from "vitest";
import { unsupportedFormat } from "./unsupported-format.ts";

test.each([
  ["YAML", "- id: 1\n  name: Ada\n- id: 2\n"],
  ["YAML", "---\nid: 1\n---\nid: 2\n"],
  ["YAML", "# people\r\npeople:\r\n  - id: 1\r\n    name: Ada, Countess\r\n"],
  ["YAML", "'1':\n  name: Ada\n"],
  ["XML", '<?xml version="1.0"?>\n<people/>'],
  ["XML", "\n<people>\n"],
  ["HTML", "<!DOCTYPE html>\n<html>"],
])("%s is recognised in %j", (format, text) => {
  expect(unsupportedFormat(text)).toContain(`looks like ${format}, which import does not read`);
});

test.each([
  "",
  "nr;name\n1;Ada\n",
  "Report: people\nnr,name\n1,Ada\n",
  "- exported today -\nnr,name\n",
  "nr\ttime\n1\t12:30\n",
  "time\n12:30\n",
])("%j may be a table", (text) => {
  expect(unsupportedFormat(text)).toBeUndefined();
});
