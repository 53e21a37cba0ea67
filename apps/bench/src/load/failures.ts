/** Calls that were refused or failed, by the code of their error. */
export interface Failures {
  readonly errorsByKind: Record<string, number>;
  /** The message of the first error of each kind. It names the cause. */
  readonly firstErrorByKind: Record<string, string>;
}

export function noFailures(): Failures {
  return { errorsByKind: {}, firstErrorByKind: {} };
}

export function countFailure(failures: Failures, error: unknown): void {
  const kind = error instanceof Error && "code" in error ? String(error.code) : "BUG";
  failures.errorsByKind[kind] = (failures.errorsByKind[kind] ?? 0) + 1;
  failures.firstErrorByKind[kind] ??= error instanceof Error ? error.message : String(error);
}

export function mergeFailures(all: readonly Failures[]): Failures {
  const merged = noFailures();
  for (const { errorsByKind, firstErrorByKind } of all) {
    for (const [kind, count] of Object.entries(errorsByKind)) {
      merged.errorsByKind[kind] = (merged.errorsByKind[kind] ?? 0) + count;
      merged.firstErrorByKind[kind] ??= firstErrorByKind[kind]!;
    }
  }
  return merged;
}
