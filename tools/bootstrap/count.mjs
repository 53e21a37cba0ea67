/** @typedef {{ passed: number, failed: number }} Count */

/**
 * Adds up vitest's lines `Tests  1 failed | 12 passed | 2 skipped (15)`.
 * @param {string} log
 * @returns {Count}
 */
export function countTests(log) {
  const total = { passed: 0, failed: 0 };
  const plain = withoutColours(log);
  for (const [, counts = ""] of plain.matchAll(/^(?:.*:)?\s*Tests\s+(.*\(\d+\))\s*$/gm)) {
    total.passed += Number(/(\d+) passed/.exec(counts)?.[1] ?? 0);
    total.failed += Number(/(\d+) failed/.exec(counts)?.[1] ?? 0);
  }
  return total;
}

/** @typedef {{ name: string, ms: number }} Time */

/**
 * Reads the lines `CPU 4100 ms packages/hash-ring/src/ring.test.ts` of tools/measure-cpu.ts.
 * @param {string} log
 * @returns {Time[]}
 */
export function timesOfFiles(log) {
  const lines = withoutColours(log).matchAll(/CPU (\d+) ms (\S+\.test\.tsx?)$/gm);
  return [...lines].map(([, ms, name = ""]) => ({ name, ms: Number(ms) }));
}

/** @param {string} log */
function withoutColours(log) {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: colours are what is removed here
  return log.replace(/\u001b\[[0-9;]*[A-Za-z]/g, "");
}
