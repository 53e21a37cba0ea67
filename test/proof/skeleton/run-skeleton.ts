import { type ChildProcess, fork } from "node:child_process";
import { join } from "node:path";
import { V8_FLAGS } from "@coterie/storage-node/v8-flags";
import { build } from "esbuild";

export interface ToSkeleton {
  readonly addresses: readonly string[];
}
export type FromSkeleton =
  { readonly type: "bound"; readonly address: string } | { readonly type: "ready" };

export interface Skeleton {
  /** Addresses of the nodes, for `runBench`. */
  readonly addresses: readonly string[];
  close(): Promise<void>;
}

const NODES = 3;

/**
 * A minimal store with which the engine is compared. It has three processes with the same streams and the same wire
 * messages. Each has one worker with the same SQLite and group commit, and W=2 and R=2 are counted. It has no versions,
 * contexts, trees, hints, epochs, deadlines or failure handling. Clients see it as a cluster, so the load generator is
 * the same. `directory` must be empty. Never keep data in it.
 */
export async function runSkeleton(directory: string): Promise<Skeleton> {
  const program = await compile();
  const children = Array.from({ length: NODES }, (_, index) => {
    const id = `n${index + 1}`;
    // Uses the same V8 flags as a node, because their effect is not part of the store's cost.
    return fork(program, [join(directory, `${id}.sqlite`), id], { execArgv: [...V8_FLAGS] });
  });
  const close = async (): Promise<void> => {
    await Promise.all(
      children.map(async (child) => {
        if (child.exitCode !== null || child.signalCode !== null) return;
        const ended = new Promise((resolve) => child.once("exit", resolve));
        child.kill("SIGKILL");
        await ended;
      }),
    );
  };
  try {
    const bound = await Promise.all(children.map((child) => hear(child, "bound")));
    const addresses = bound.map(({ address }) => address);
    const ready = children.map((child) => hear(child, "ready"));
    for (const child of children) child.send({ addresses } satisfies ToSkeleton);
    await Promise.all(ready);
    return { addresses, close };
  } catch (error) {
    await close();
    throw error;
  }
}

/** Returns the file of a node's program. It does not run under tsx, which makes the creation of functions slower. */
async function compile(): Promise<string> {
  // From there, the programs find the packages that they import.
  const outdir = join(import.meta.dirname, "../../node_modules/.cache/skeleton");
  await build({
    absWorkingDir: import.meta.dirname,
    entryPoints: ["skeleton-node.ts", "write-thread.ts"],
    outdir,
    outExtension: { ".js": ".mjs" },
    bundle: true,
    packages: "external",
    format: "esm",
    platform: "node",
    target: "node26",
  });
  return join(outdir, "skeleton-node.mjs");
}

type Heard<T extends FromSkeleton["type"]> = Extract<FromSkeleton, { type: T }>;

function hear<T extends FromSkeleton["type"]>(child: ChildProcess, type: T): Promise<Heard<T>> {
  return new Promise((resolve, reject) => {
    child.once("exit", (code) => reject(new Error(`a skeleton node ended with ${code}`)));
    child.on("message", (message: FromSkeleton) => {
      if (message.type === type) resolve(message as Heard<T>);
    });
  });
}
