// See system-clock.ts for why these are declared here.
declare const process: { emitWarning?(sentence: string, type: string): void } | undefined;
declare const console: { warn(sentence: string): void };

/** If a program passes its data as options, there may be no end of names. */
const WARNINGS_MAX = 100;

/** Returns a function that passes each sentence on only once. */
export function warnOnce(warn: (sentence: string) => void): (sentence: string) => void {
  const said = new Set<string>();
  return (sentence) => {
    if (said.has(sentence) || said.size === WARNINGS_MAX) return;
    said.add(sentence);
    warn(sentence);
  };
}

/** Says each sentence once: as a warning of the process in Node, and on the console in a browser. */
export const systemWarning: (sentence: string) => void = warnOnce((sentence) => {
  if (typeof process === "object" && process.emitWarning !== undefined)
    process.emitWarning(sentence, "CoterieWarning");
  else console.warn(`CoterieWarning: ${sentence}`);
});
