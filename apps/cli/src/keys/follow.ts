import type { RawBucket, WatchOptions } from "@coterie/client";
import type { ClusterOptions } from "../shared/connection/cluster-options.ts";
import { withStore } from "../shared/connection/with-store.ts";
import { note, type Terminal } from "../shared/output/terminal.ts";
import { printable, visible } from "../shared/output/visible.ts";

/** How often to say that the cluster still fails. */
const REMINDER_MS = 30_000;

/** Prints each state of a watch, up to `count` or until nobody reads on. It fails only if the first read does. */
export function follow<State>(
  terminal: Terminal,
  options: ClusterOptions & { readonly count?: number },
  name: string,
  watch: (bucket: RawBucket, options: WatchOptions) => AsyncIterable<State>,
  textOf: (state: State) => string,
): Promise<void> {
  let states = 0;
  let notedMs = Number.NEGATIVE_INFINITY;
  const onRetry = (error: Error): void => {
    if (states === 0) throw error;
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
        states++;
        const error = await new Promise((written) =>
          terminal.stdout.write(`${printable(textOf(state))}\n`, written),
        );
        if (error || states === options.count) return;
      }
    },
    { timeoutMs, connectTimeoutMs: timeoutMs },
  );
}
