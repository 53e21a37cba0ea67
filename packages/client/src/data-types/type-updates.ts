import type { Change } from "@coterie/wire";
import type { KeyCallRecord } from "../attempts/call.ts";
import type { Operation } from "../attempts/operation.ts";
import type { Scope } from "../buckets/readable-bucket.ts";
import { CoterieError } from "../coterie-error.ts";
import type { Updated } from "../messages/kv-client.ts";
import type { WriteOptions } from "../options/call-options.ts";
import type { Seen } from "../result.ts";
import type { FullKey } from "../values/key.ts";
import type { LastSeen } from "../writes/last-seen.ts";

export interface ChangeOptions extends WriteOptions {
  /**
   * Limits removals to what this read or write has seen. Default: they remove what is there when the call begins.
   * Either way, what is added at the same time stays.
   */
  readonly seen?: Seen | undefined;
}

/** The options of a call that adds something to a key with a data type. */
export interface TypedUpdateOptions extends ChangeOptions {
  /**
   * How long the items, flags and values of this call live, in milliseconds. Increments count in fixed windows of this
   * length. Default: as the bucket says.
   */
  readonly ttlMs?: number | undefined;
}

/** Sends the changes of one bucket with a data type. */
export class TypeUpdates {
  readonly #parts: Scope;
  /** With the last context that it has seen, this client's next value of a register wins over the one before. */
  readonly #lastSeen: LastSeen;

  constructor(parts: Scope, lastSeen: LastSeen) {
    this.#parts = parts;
    this.#lastSeen = lastSeen;
  }

  remember(call: KeyCallRecord, { context }: Seen): void {
    this.#lastSeen.keep(call, context);
  }

  async send(
    key: FullKey,
    record: () => Change[],
    options: TypedUpdateOptions,
    wantValue = false,
  ): Promise<Updated> {
    const { bucket, kvClient, operations } = this.#parts;
    const call = kvClient.sender.begin(bucket, key, options);
    kvClient.sender.throwIfRefused(bucket, options);
    const recorded = record();
    if (options.operationId !== undefined && recorded.some(({ act }) => act.case === "increment")) {
      const why = "an increment takes no operationId: if it were repeated, both would count";
      throw new CoterieError("INVALID", why);
    }
    return operations.run(call, options, (operation) =>
      this.#send(operation, call, recorded, wantValue),
    );
  }

  async #send(
    operation: Operation,
    call: KeyCallRecord<TypedUpdateOptions>,
    recorded: readonly Change[],
    wantValue: boolean,
  ): Promise<Updated> {
    const { bucket, kvClient, ready } = this.#parts;
    const { key, options } = call;
    const changes = recorded.some(isRemoval)
      ? await ready(call, () => kvClient.lookUp(operation, call, recorded, options.seen))
      : recorded;
    const last = operation.unknownSinceMs === undefined ? this.#lastSeen.of(call) : undefined;
    const basis = operation.recall("basis") ?? operation.choose("basis", last ?? "unseen");
    const written = await ready(call, () =>
      kvClient.update(operation, call, changes, basis, wantValue),
    );
    // No later write needs the dot of a tally, and the context of a busy counter would grow with each of them.
    if (changes.some(({ act }) => act.case !== "increment"))
      this.#lastSeen.keepWritten(call, written.context, () => kvClient.get(bucket, key, {}));
    return written;
  }
}

function isRemoval({ act }: Change): boolean {
  return act.case === "remove" || act.case === "clear" || (act.case === "enable" && !act.value);
}
