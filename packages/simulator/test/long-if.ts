/** The options of a test that is among the long tests only in some of its cases. */
export function longIf(isLong: boolean): { tags: string[] } {
  return { tags: isLong ? ["long"] : [] };
}
