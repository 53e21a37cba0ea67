import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { root } from "../workspace.ts";

const read = (path: string): string => readFileSync(join(root, path), "utf8");

test("no alert mixes the clusters of two namespaces", () => {
  const kept = [...read("monitoring/alerts.yaml").matchAll(/ (?:by|on) \((.+?)\)/g)];
  const mixing = kept.filter(([, labels]) => !/^(job, namespace|\))/.test(labels!));
  expect(kept.length).toBeGreaterThan(10);
  expect(mixing.map(([text]) => text)).toEqual([]);
});

// document-links.test.ts checks that the links of the list lead to headings.
test("each alert names the same section of the runbook as the manual's list of alerts", () => {
  const [, ...rules] = read("monitoring/alerts.yaml").split("- alert: ");
  const annotated = rules.map((rule) => [
    rule.split("\n")[0],
    /^ +runbook: docs\/(\S+)$/m.exec(rule)?.[1],
  ]);
  const rows = read("docs/reference/monitoring.md").matchAll(
    /^\| `(Coterie\w+)` .*\(\.\.\/(runbook\.md#[\w-]+)\) \|$/gm,
  );
  const listed = [...rows].map(([, alert, section]) => [alert, section]);
  expect(annotated).not.toEqual([]);
  expect(annotated.sort()).toEqual(listed.sort());
});
