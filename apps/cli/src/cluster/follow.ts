import type { RawBucket, WatchOptions } from "@coterie/client";
import { note, type Terminal } from "../output/terminal.ts";
import { visible } from "../output/visible.ts";
import type { ClusterOptions } from "./cluster-options.ts";
import { withStore } from "./with-store.ts";

/** How often to say that the cluster still fails. */
const REMINDER_MS = 30_000;

/** Prints each state of a watch, until nobody reads on. Only a failure of the first read ends the command. */
export function follow<State>(
  terminal: Terminal,
  options: ClusterOptions,
  name: string,
  watch: (bucket: RawBucket, options: WatchOptions) => AsyncIterable<State>,
  textOf: (state: State) => string,
): Promise<void> {
  let hasRead = false;
  let notedMs = Number.NEGATIVE_INFINITY;
  const onRetry = (error: Error): void => {
    if (!hasRead) throw error;
    if (performance.now() - notedMs < REMINDER_MS) return;
    notedMs = performance.now();
    note(terminal, `Trying again: ${visible(error.message)}`);
  };
  const { timeoutMs } = options;
  return withStore(
    options,
    async (store) => {
      if (!options.json && !(await store.buckets()).some((bucket) => bucket.name === name))
        note(terminal, `There is no bucket "${visible(name)}" at present.`);
      for await (const state of watch(store.rawBucket(name), { onRetry })) {
        hasRead = true;
        const error = await new Promise((written) =>
          terminal.stdout.write(`${textOf(state)}\n`, written),
        );
        if (error) return;
      }
    },
    { timeoutMs, connectTimeoutMs: timeoutMs },
  );
}
