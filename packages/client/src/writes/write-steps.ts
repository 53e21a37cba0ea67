// The way of a write through the SDK. A bucket checks the arguments, makes a `Write`, and begins to encode its value.
// The write then passes a list of steps, as a request passes the interceptors of undici. Each step fills in a field or
// waits for something, and calls the next one. A step that need not wait calls it at once and makes no promise. So a
// usual write is in the queue of its link when `put` returns.
import { type Change, ChangeSchema, create } from "@coterie/wire";
import { bytesOfRead } from "../attempts/call-queue.ts";
import { CoterieError, rejecting } from "../coterie-error.ts";
import { contextOf } from "../messages/key-messages.ts";
import type { LinearizableKvClient, VersionedWrite } from "../messages/linearizable-kv-client.ts";
import { type AnyWriteOptions, type Updated, Write } from "../messages/write.ts";
import type { Basis } from "../result.ts";
import type { FullKey } from "../values/key.ts";
import type { RawSibling, RawValue } from "../values/raw-value.ts";
import { lastingBasis } from "./last-seen.ts";
import type { Operations } from "./operations.ts";
import { type ReadParts, readToReplace } from "./own-reads.ts";
import type { WriteOrder } from "./write-order.ts";

/** What a put writes in place of its own value. */
interface Winner {
  readonly value: RawValue;
  readonly terms: Pick<Write["options"], "ttlMs" | "expiresAtMs">;
}

/** Returns undefined if the put replaces these siblings with its own value. */
export type WinnerOf = (
  write: Write,
  siblings: readonly RawSibling[],
) => Promise<Winner | undefined>;

export interface WriteParts extends ReadParts {
  readonly operations: Operations;
  /** Only for `lww`. */
  readonly order?: WriteOrder | undefined;
  /** Only for a merge function under which a stored value can win against a put. */
  readonly winnerOf?: WinnerOf | undefined;
}

/** Takes a write through the remaining steps. */
export type Next<R = Updated> = (write: Write) => Promise<R>;
export type Step<R = Updated> = (write: Write, next: Next<R>, parts: WriteParts) => Promise<R>;
/** A step that does not look at the result, and so fits every list. */
type AnyStep = <R>(write: Write, next: Next<R>, parts: WriteParts) => Promise<R>;

export interface ValueWrites {
  readonly write: Next;
  /** For `update` and `clear`, which have an operation, and have decided on value and basis themselves. */
  readonly send: Next;
}

/** The steps of a put or a delete in a bucket with siblings, a merge function or `lww`. */
export function valueWrites(parts: WriteParts): ValueWrites {
  const deciding = [asOperation, inKeyOrder, whenEncoded, withBasis];
  const sending = [remembered, inReadyBucket, dated, asPutRequest, withBookmark];
  const send = toSender(parts, sending);
  return { write: compose(parts, deciding, send), send };
}

/** The steps of a change of a data type. */
export function typedWrites(parts: WriteParts): Next {
  const deciding = [asOperation, withRemovals, afterLastSeen];
  return toSender(parts, [...deciding, inReadyBucket, dated, asUpdateRequest, withBookmark]);
}

/** The steps of a linearizable put or delete. It has conditions in place of a basis and a date. */
export function linearizableWrites(
  parts: WriteParts,
  keys: LinearizableKvClient,
): Next<VersionedWrite> {
  return compose(parts, [asOperation, whenEncoded, inReadyBucket], (write) => keys.send(write));
}

/** The steps of a raw bucket. `byMode` leads a write elsewhere if the bucket turns out to need that. */
export function rawWrites(parts: WriteParts, byMode: Step): ValueWrites {
  const deciding = [asOperation, inKeyOrder, inReadyBucket, withRawBasis, byMode];
  const send = toSender(parts, [remembered, dated, asPutRequest, withBookmark]);
  return { write: compose(parts, deciding, send), send };
}

/**
 * Deletes a key with a data type, for a write that has its operation. First it asks what is there, because a context
 * cannot say how far a counter was. Then each attempt removes exactly that.
 */
export function typedDeletes(parts: WriteParts): Next {
  const remove = toSender(parts, [dated, asUpdateRequest, withBookmark]);
  const removeAtNode = toSender(parts, [dated, asPutRequest, withBookmark]);
  return async (write) => {
    write.basis = "unseen";
    write.changes = clearAll();
    try {
      write.changes = await parts.kvClient.lookUp(write);
      return await remove(write);
    } catch (error) {
      if (!(error instanceof CoterieError && error.code === "FORBIDDEN")) throw error;
      // This user may write and not read. Then the node looks.
      return removeAtNode(write);
    }
  };
}

/** Makes the record of a write. Throws if it is wrong, or would be refused at present. */
export function beginWrite(
  { bucket, kvClient: { sender } }: ReadParts & { readonly bucket: string },
  key: FullKey,
  options: AnyWriteOptions,
  given: Basis,
): Write {
  const write = new Write(sender, bucket, key, options, given);
  sender.throwIfRefused(bucket, options);
  return write;
}

/** The changes that delete a key. */
export function clearAll(): Change[] {
  return [create(ChangeSchema, { act: { case: "clear", value: true } })];
}

/** Joins steps, once for each bucket object. */
function compose<R>(parts: WriteParts, steps: readonly Step<R>[], last: Next<R>): Next<R> {
  return steps.reduceRight<Next<R>>((next, step) => (write) => step(write, next, parts), last);
}

/** Joins steps that end with a request. `RequestSender` carries that out, with its retries and hedges. */
function toSender(parts: WriteParts, steps: readonly Step[]): Next {
  return compose(parts, steps, (write) => parts.kvClient.sender.perform(write.request));
}

/** Finds the operation that the write repeats, or begins a new one. */
const asOperation: AnyStep = (write, next, { operations, order }) => {
  const subject = { bucket: write.bucket, key: write.key, isOrdered: order !== undefined };
  return operations.run(subject, write.options, (operation) => next(write.partOf(operation)));
};

/** In `lww`, waits for this store's earlier writes of the key. */
const inKeyOrder: Step = (write, next, { order }) => {
  if (order === undefined || write.hasPlace) return next(write);
  return order.enqueue(write, () => next(write));
};

const whenEncoded: AnyStep = (write, next) =>
  write.encoding?.then((value) => next(write.withValue(value))) ?? next(write);

/**
 * Chooses what a write replaces, if its bucket resolves conflicts itself. With a merge function, that takes a read. In
 * `lww` it takes none, because the timestamp decides.
 */
const withBasis: Step = (write, next, parts) => {
  const { ownWrites } = parts;
  if (ownWrites === undefined && parts.order === undefined) return next(write);
  const { operation } = write;
  const { basis } = write.options;
  const order = basis !== undefined && operation.isIdFromCaller ? undefined : parts.order;
  const known =
    operation.recall("basis") ?? order?.basisOf(operation, write, basis ?? "unseen") ?? basis;
  if (known !== undefined)
    return next(withWinner(write, operation.recall("winner")).basedOn(known));
  // The values need not be readable, so a bad one can be replaced.
  return readToReplace(parts, operation, write).then(({ read, isDone }) => {
    ownWrites!.replacedBytes = bytesOfRead(read);
    const send = (winner?: Winner): Promise<Updated> =>
      next(
        withWinner(write, operation.choose("winner", winner)).basedOn(
          isDone ? "unseen" : lastingBasis(read),
        ),
      );
    return parts.winnerOf?.(write, read.siblings).then(send) ?? send();
  });
};

/** Lets a put write the winner in place of its own value. A repeat has the same basis, so it needs the same value. */
function withWinner(write: Write, winner: Winner | undefined): Write {
  if (winner === undefined) return write;
  const { value, terms } = winner;
  write.operation.bytesHeld = value.bytes.length;
  Object.assign(write.options, terms);
  return write.withValue(value);
}

/** The first attempt may have been made in another process, with no more than the given basis. */
const withRawBasis: Step = (write, next, { order }) => {
  if (order === undefined) return next(write);
  const { operation, given } = write;
  const basis =
    operation.recall("basis") ??
    (operation.isIdFromCaller ? given : order.basisOf(operation, write, given));
  return next(write.basedOn(basis));
};

/** Asks a node which entries the changes remove, if they remove any. */
const withRemovals: Step = async (write, next, parts) => {
  const removes = write.changes.some(
    ({ act }) =>
      act.case === "remove" || act.case === "clear" || (act.case === "enable" && !act.value),
  );
  if (removes) write.changes = await parts.ready(write, () => parts.kvClient.lookUp(write));
  return next(write);
};

/** With the last context that it has seen, this client's next value of a register wins over the one before. */
const afterLastSeen: Step = async (write, next, { kvClient, lastSeen }) => {
  const { operation, bucket, key } = write;
  const last = operation.unknownSinceMs === undefined ? lastSeen?.of(write) : undefined;
  const written = await next(write.basedOn(operation.recall("basis") ?? last ?? "unseen"));
  // No later write needs the dot of a tally, and the context of a busy counter would grow with each of them.
  if (write.changes.some(({ act }) => act.case !== "increment"))
    lastSeen?.keepWritten(write, written.context, () => kvClient.get(bucket, key, {}));
  return written;
};

/** Lets this client's next calls know of the write. */
const remembered: Step = (write, next, { kvClient, lastSeen, ownWrites }) => {
  if (lastSeen === undefined && ownWrites === undefined) return next(write);
  const { bucket, key, id, value, operation } = write;
  write.onWritten = (written, isSuperseded, generation) => {
    lastSeen?.keepWritten(write, written.context, () => kvClient.get(bucket, key, {}));
    if (value === undefined || !ownWrites?.enter(generation)) return;
    if (isSuperseded) ownWrites.forget(id, written.context);
    // An operation that is sent again can be older than this client's last write.
    else if (!operation.isIdFromCaller || ownWrites.isSeenBy(id, written.context))
      ownWrites.keep(id, value, written, kvClient.expiryOf(bucket, write.options));
  };
  if (value !== undefined || ownWrites === undefined) return next(write);
  // A read that finds nothing during a delete is right, and must not bring the value back.
  const restore = ownWrites.forget(id, contextOf(write.basis));
  return rejecting(() => next(write)).catch((error) => {
    if (error instanceof CoterieError && !error.inDoubt) restore();
    throw error;
  });
};

/** Waits until the bucket is known to exist with the expected mode. */
const inReadyBucket: AnyStep = (write, next, { ready }) => ready(write, () => next(write));

/** Waits until the write may take its date. If the answer shows that the date was too early, it comes here again. */
const dated: Step = (write, next, { kvClient }) => {
  write.sendAnew = () =>
    kvClient.dates.whenDue(write, write.operation, (now) => {
      write.now = now;
      return next(write);
    });
  return write.sendAnew();
};

const asPutRequest: Step = (write, next, { kvClient }) => {
  write.request = kvClient.putRequest(write);
  return next(write);
};

const asUpdateRequest: Step = (write, next, { kvClient }) => {
  write.request = kvClient.updateRequest(write);
  return next(write);
};

/** Sends what the bookmark has seen of the key, and advances it with the answer. */
const withBookmark: Step = (write, next, { kvClient }) => {
  if (write.options.bookmark === undefined) return next(write);
  return kvClient.bookmarks.around(write.request, write, () => next(write));
};
