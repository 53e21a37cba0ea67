// Two folders can import each other although no two files do. So cycles are looked for between groups of files.

export interface CruisedModule {
  readonly source: string;
  readonly dependencies: readonly { readonly resolved: string }[];
}

/**
 * Finds a cycle between groups of files, and returns one import for each of its steps. The group of a file is the part
 * of its path that `group` matches. Tests, and files that it does not match, do not count.
 */
export function findCycle(modules: readonly CruisedModule[], group: RegExp): string[] | undefined {
  /** For each group: the groups that it imports, with an example. */
  const imports = new Map<string, Map<string, string>>();
  for (const { source, dependencies } of modules) {
    const from = group.exec(source)?.[0];
    if (from === undefined || /\.test\.tsx?$/.test(source)) continue;
    const targets = imports.get(from) ?? new Map<string, string>();
    imports.set(from, targets);
    for (const { resolved } of dependencies) {
      const to = group.exec(resolved)?.[0];
      if (to !== undefined && to !== from) targets.set(to, `${source} → ${resolved}`);
    }
  }

  const visited = new Set<string>();
  function search(from: string, path: string[], steps: string[]): string[] | undefined {
    if (path.includes(from)) return steps.slice(path.indexOf(from));
    if (visited.has(from)) return undefined;
    visited.add(from);
    for (const [to, example] of imports.get(from) ?? []) {
      const cycle = search(to, [...path, from], [...steps, example]);
      if (cycle !== undefined) return cycle;
    }
    return undefined;
  }
  for (const from of imports.keys()) {
    const cycle = search(from, [], []);
    if (cycle !== undefined) return cycle;
  }
  return undefined;
}
