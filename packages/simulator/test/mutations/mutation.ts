import type { SimulationOptions } from "../../src/simulation-report.ts";

/** One change to a built module or another shipped file, as text that occurs there exactly once. */
interface Edit {
  /** Its path from `packages`, such as "quorum/dist/write/write-flow.js". */
  readonly module: string;
  readonly find: string;
  readonly replace: string;
}

/** How the runs that look for a bug differ from the usual ones, which have all kinds of faults. */
export type Setting = Partial<Omit<SimulationOptions, "seed" | "keep">>;

/** A test that shows a bug. */
export interface ScenarioName {
  /** The folder of the file in the repository. Default: the simulator's scenarios. */
  readonly folder?: string;
  readonly file: string;
  /** A part of its title. */
  readonly title: string;
}

/** A bug that is planted in the store. */
export interface Mutation {
  readonly name: string;
  readonly edits: readonly Edit[];
  readonly setting: Setting;
  /** The scenario that shows the bug. Undefined: seeds do. */
  readonly scenario?: ScenarioName;
}

export function edit(module: string, find: string, replace: string): Edit {
  return { module: module.replace("/", "/dist/"), find, replace };
}

/** A change to a file outside the packages, by its path in the repository. */
export function editOfFile(path: string, find: string, replace: string): Edit {
  return { module: `../${path}`, find, replace };
}

export function urlOf({ folder = "packages/simulator/test/scenarios", file }: ScenarioName): URL {
  return new URL(`../../../../${folder}/${file}`, import.meta.url);
}

export function mutation(name: string, ...edits: readonly Edit[]): Mutation {
  return { name, edits, setting: {} };
}

/** A bug that the usual runs do not show. */
export function mutationIn(setting: Setting, name: string, ...edits: readonly Edit[]): Mutation {
  return { name, edits, setting };
}

/** A bug that needs an order of events which seeds draw too seldom. A scenario has that order. */
export function mutationShownBy(
  scenario: ScenarioName,
  name: string,
  ...edits: readonly Edit[]
): Mutation {
  return { name, edits, setting: {}, scenario };
}
