import {
  type Bookmark,
  type BucketInfo,
  type ConnectOptions,
  CoterieError,
  connect,
  type RawBucket,
  type Store,
} from "@coterie/client";
import { CliError } from "../../cli-error.ts";
import { withBookmarkFile } from "./bookmark-file.ts";
import { cliErrorOf } from "./client-error.ts";
import { clusterAddresses } from "./cluster-address.ts";
import {
  type ClusterAccess,
  type ClusterOptions,
  certificateOf,
  type Patience,
} from "./cluster-options.ts";
import { type ConsistencyOptions, levelOf } from "./consistency-options.ts";
import { inGroup } from "./group-option.ts";

const SILENCE_MS = 4_000;

/** Connects to the cluster for one command. Throws `CliError`, also if `use` throws a `CoterieError`. */
export async function withStore<T>(
  access: ClusterAccess & Patience,
  use: (store: Store) => Promise<T>,
  options: ConnectOptions = {},
): Promise<T> {
  const { patienceMs } = access;
  try {
    await using store = await connect(clusterAddresses(access.cluster), {
      name: "coterie",
      tls: certificateOf(access),
      ...(patienceMs && { timeoutMs: patienceMs, connectTimeoutMs: patienceMs }),
      ...options,
    });
    return await use(store);
  } catch (error) {
    throw error instanceof CoterieError ? cliErrorOf(error) : error;
  }
}

/** Opens an existing bucket, for commands that go through its keys. */
export function withExistingBucket<T>(
  options: ClusterAccess,
  name: string,
  use: (bucket: RawBucket, info: BucketInfo) => Promise<T>,
): Promise<T> {
  return withStore(options, async (store) => {
    const info = await existingBucket(store, name);
    return use(store.rawBucket(name), info);
  });
}

/** Throws if there is no such bucket, or the user has no permission for it. */
export async function existingBucket(store: Store, name: string): Promise<BucketInfo> {
  const info = await store.bucketInfo(name);
  if (info !== undefined) return info;
  throw new CliError("bucket_unknown", `there is no bucket "${name}"`);
}

/** Returns the options of a command's next call: its level, its bookmark, and what is left of its deadline. */
type Asked = () => ReturnType<typeof levelOf> & {
  readonly timeoutMs: number;
  readonly bookmark?: Bookmark;
};

/** Opens a bucket, or its `--group`, for a command that a person waits for. */
export function withBucket<T>(
  options: ClusterOptions & ConsistencyOptions & { readonly group?: string },
  name: string,
  use: (bucket: RawBucket, asked: Asked) => Promise<T>,
): Promise<T> {
  return withFailFastStore(options, (store, asked) =>
    use(inGroup(store.rawBucket(name), options.group), asked),
  );
}

/** Connects for a command that a person waits for. It asks only the nodes of `--cluster`, each once. */
export function withFailFastStore<T>(
  options: ClusterOptions & ConsistencyOptions & { readonly bookmark?: string },
  use: (store: Store, asked: Asked) => Promise<T>,
): Promise<T> {
  const endMs = performance.now() + options.timeoutMs;
  const asked = () => ({ ...levelOf(options), timeoutMs: Math.max(1, endMs - performance.now()) });
  const { bookmark: file } = options;
  const run = (store: Store): Promise<T> =>
    file === undefined
      ? use(store, asked)
      : withBookmarkFile(store, file, (bookmark) => use(store, () => ({ bookmark, ...asked() })));
  return withStore(options, run, {
    discover: false,
    failFast: true,
    connectTimeoutMs: options.timeoutMs,
    // A busy node may be silent for a while, and there may be no other node to ask.
    limits: { silenceMs: Math.max(SILENCE_MS, options.timeoutMs) },
  });
}
