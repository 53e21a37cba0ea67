/** One change to a module, as text that occurs there exactly once. */
export interface Edit {
  /** Its path in the repository, such as "packages/quorum/dist/write/write-flow.js". */
  readonly module: string;
  readonly find: string;
  readonly replace: string;
}

/** The tests of one file that have this text in their titles. */
export interface NamedTest {
  /** Its path in the repository. */
  readonly file: string;
  readonly title: string;
}

/** A planted bug, which takes one documented rule away. */
export interface Mutation {
  /** What the rule says. */
  readonly name: string;
  /** The continuous integration runs this test, and it fails with the bug. */
  readonly test: NamedTest;
  readonly edits: readonly Edit[];
}

export function mutation(name: string, test: NamedTest, ...edits: readonly Edit[]): Mutation {
  return { name, test, edits };
}

/**
 * `module` is a package and a path in it. A test loads its own package from the sources, and the others as they are
 * built. So "quorum/read/read.ts" is for the tests of `quorum`, and "quorum/read/read.js" is for all others.
 */
export function edit(module: string, find: string, replace: string): Edit {
  const folder = module.endsWith(".ts") ? "src" : "dist";
  return { module: `packages/${module.replace("/", `/${folder}/`)}`, find, replace };
}

/** `file` is a path in the simulator's scenarios, without the ending. */
export function scenario(file: string, title: string): NamedTest {
  return unitTest(`simulator/test/scenarios/${file}`, title);
}

/** `file` is a path in `packages`, without the ending. */
export function unitTest(file: string, title: string): NamedTest {
  return { file: `packages/${file}.test.ts`, title };
}
