import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { codeFingerprint } from "./code-fingerprint.ts";

/** What a progress file holds. `npm run proof` reads it for its table of results. */
interface Saved<Findings> {
  /** The fingerprint of the code that ran. */
  readonly code: string;
  /** What was run. Only compared. */
  readonly options: unknown;
  readonly done: number;
  readonly total: number;
  /** The time that all pieces took together. */
  readonly seconds: number;
  /** The versions of Node.js that ran a piece. */
  readonly nodeVersions: readonly string[];
  readonly findings: Findings;
}

export interface ProgressOptions {
  readonly file: string;
  readonly code: string;
  readonly options: unknown;
  readonly total: number;
  /** Begins anew, whatever the file holds. */
  readonly again?: boolean;
}

/**
 * How far a proof has come, over all pieces in which it is run. The file is committed, so the next piece can run in any
 * clone. It counts as long as the code and the options are the same, because then every seed runs as it did.
 */
export class Progress<Findings> {
  readonly #options: ProgressOptions;
  readonly #earlier: Saved<Findings> | undefined;
  readonly #beganMs = performance.now();
  /** A sentence for people: where this piece begins, and why. */
  readonly beginning: string;

  constructor(options: ProgressOptions) {
    this.#options = options;
    const { file, again = false } = options;
    const saved = again || !existsSync(file) ? undefined : read<Findings>(file);
    const change = saved && changeSince(saved, options);
    this.#earlier = change === undefined ? saved : undefined;
    if (saved === undefined) this.beginning = "begins";
    else if (change !== undefined) this.beginning = `begins anew, because ${change}`;
    else if (saved.done < saved.total) this.beginning = `goes on after ${saved.done}`;
    else this.beginning = "is complete for this code; --again repeats it";
  }

  /** What the earlier pieces have found. Undefined if this is the first one. */
  get findings(): Findings | undefined {
    return this.#earlier?.findings;
  }

  save(done: number, findings: Findings): void {
    const { file, code, options, total } = this.#options;
    const { seconds = 0, nodeVersions = [] } = this.#earlier ?? {};
    const saved: Saved<Findings> = {
      code,
      options,
      done,
      total,
      seconds: seconds + Math.round((performance.now() - this.#beganMs) / 1_000),
      nodeVersions: [...new Set([...nodeVersions, process.versions.node])],
      findings,
    };
    mkdirSync(dirname(file), { recursive: true });
    // A process that is killed while it writes must not destroy the work of hours.
    writeFileSync(`${file}.new`, `${JSON.stringify(saved, undefined, 2)}\n`);
    renameSync(`${file}.new`, file);
  }
}

/** The progress of the simulator's proof with this name. The flag `--again` begins it anew. */
export function progressOf<Findings>(
  name: string,
  options: unknown,
  total: number,
): Progress<Findings> {
  const pathOf = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));
  const progress = new Progress<Findings>({
    file: pathOf(`progress/${name}.json`),
    code: codeFingerprint(pathOf("../dist/index.js"), pathOf("../dist/seed-worker.js")),
    options,
    total,
    again: process.argv.includes("--again"),
  });
  console.error(`${name} ${progress.beginning}`);
  return progress;
}

/** Returns a function that says whether this piece should end: after COTERIE_PROOF_MINUTES, or on Ctrl-C. */
export function watchEndOfPiece(): () => boolean {
  const given = process.env["COTERIE_PROOF_MINUTES"];
  const minutes = given === undefined ? Number.POSITIVE_INFINITY : Number(given);
  if (!(minutes > 0)) {
    console.error(`COTERIE_PROOF_MINUTES must be a number above 0, not ${JSON.stringify(given)}`);
    process.exit(2);
  }
  let endMs = performance.now() + minutes * 60_000;
  process.on("SIGINT", () => {
    endMs = 0;
  });
  return () => performance.now() > endMs;
}

function read<Findings>(file: string): Saved<Findings> {
  try {
    return JSON.parse(readFileSync(file, "utf8")) as Saved<Findings>;
  } catch (cause) {
    throw new Error(`${file} cannot be read. Restore it, or begin anew with --again`, { cause });
  }
}

function changeSince(saved: Saved<unknown>, now: ProgressOptions): string | undefined {
  if (saved.code !== now.code) return "the code has changed";
  const isSame = JSON.stringify(saved.options) === JSON.stringify(now.options);
  return isSame && saved.total === now.total ? undefined : "its options have changed";
}
