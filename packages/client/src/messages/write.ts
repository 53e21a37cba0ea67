import type { Change } from "@coterie/wire";
import { type CallSource, KeyCallRecord, type Kind, type RequestOf } from "../attempts/call.ts";
import type { Operation } from "../attempts/operation.ts";
import type { LinearizablePutOptions, PutOptions } from "../options/call-options.ts";
import type { Basis, Seen, Written } from "../result.ts";
import type { Now } from "../time/nodes-clock.ts";
import type { FullKey } from "../values/key.ts";
import type { RawValue } from "../values/raw-value.ts";

/** The options of the writes of all kinds of buckets. The `OptionGate` of each lets only its own pass. */
export type AnyWriteOptions = PutOptions &
  LinearizablePutOptions & { readonly basis?: Basis | undefined; readonly seen?: Seen | undefined };

/** A write that was acknowledged. */
export interface Updated extends Written {
  /** Only for a data type: the key after the write, if the node has told it. Empty if nothing is left. */
  readonly json?: string;
}

const NO_CHANGES: readonly Change[] = [];

/**
 * One put, delete or change of a data type, with all its state. A bucket makes it from the arguments of the call. Then
 * it passes the steps of writes/write-steps.ts, which fill in the other fields in this order.
 */
export class Write extends KeyCallRecord<AnyWriteOptions> {
  /** The basis that the caller has given as an argument. */
  readonly given: Basis;
  /** Undefined for a delete, and while `encoding` runs. */
  value: RawValue | undefined;
  /** Set if the value is not encoded at once, because a schema looks at it or it is refused. */
  encoding: Promise<RawValue> | undefined;
  /** For a data type: what to change, and whether the answer is to tell the value. */
  changes = NO_CHANGES;
  wantsValue = false;
  /** Whether it has its place among the writes of its key already, as an entry of a list. */
  hasPlace = false;

  /** What the write shares with the calls that repeat it. */
  operation!: Operation;
  /** What the write replaces. */
  basis: Basis;
  /**
   * Hears of the answer before the caller does. `isSuperseded`: others had deleted or replaced the value already.
   * Unlike `effect`, this is known after several attempts, too. `generation` is that of the bucket which has taken it.
   */
  onWritten: ((written: Written, isSuperseded: boolean, generation: number) => void) | undefined;
  /** The reading of the clocks from which it takes its date. */
  now!: Now;
  /** Sends it with a new date. */
  sendAnew!: () => Promise<Updated>;
  request!: RequestOf<Kind, Updated>;

  /** Throws a `CoterieError` if the key or an option is wrong. */
  constructor(
    source: CallSource,
    bucket: string,
    key: FullKey,
    options: AnyWriteOptions,
    given: Basis,
  ) {
    super(source, bucket, key, options);
    this.given = this.basis = given;
  }

  withValue(value: RawValue | Promise<RawValue> | undefined): this {
    if (value instanceof Promise) this.encoding = value;
    else this.value = value;
    return this;
  }

  /** Sets the basis, and notes it for the calls that repeat the write. */
  basedOn(basis: Basis): this {
    this.basis = this.operation.choose("basis", basis);
    return this;
  }

  partOf(operation: Operation): this {
    this.operation = operation;
    return this;
  }
}
