import { create, type DescMessage, fromBinary, toBinary, toJsonString } from "@bufbuild/protobuf";
import type { Identity, NodeId } from "@coterie/core";
import {
  AdminService,
  BucketSchema,
  Error_Code,
  isLongPoll,
  KvService,
  type RelayedCall,
  RelayedCallSchema,
  type RelayedIdentity,
  type RelayedReply,
  RelayedReplySchema,
} from "@coterie/wire";
import type { Core } from "../../cluster/core/core.ts";
import { askPeer } from "../../cluster/peers/ask-peer.ts";
import { type Failure, failure, isFailure } from "../../local/wire/failure.ts";
import { type Call, type OperationName, type ServingNode, serveOperation } from "./operations.ts";

export interface RelayParts extends ServingNode, Pick<Core, "self" | "cluster" | "peers"> {}

/** An answer, and the epoch of the ring that its node had. */
interface Relayed {
  readonly answer: object;
  readonly epoch: number;
}

type Messages = { readonly input: DescMessage; readonly output: DescMessage };

const { connect: _, ...UNARY } = { ...KvService.method, ...AdminService.method };
const MESSAGES: ReadonlyMap<string, Messages> = new Map(
  Object.entries({
    ...UNARY,
    define: { input: BucketSchema, output: BucketSchema },
    findBucket: { input: BucketSchema, output: BucketSchema },
  } satisfies Record<OperationName, Messages>),
);

/** How long a call without a deadline waits for the other node. */
const TIMEOUT_MS_DEFAULT = 600_000;
/** The share of the time that the other node gets. The rest is for its answer to come back. */
const NODE_SHARE = 0.9;
/** This much of an id stands in a message. */
const ID_SHOWN = 80;

/**
 * Passes a call to the node that its caller has named. Most calls need no certain node, but some do, as when an
 * operator asks one node for a copy of its files. With a relay, one address is enough for these too, for example that
 * of a tunnel or a load balancer.
 *
 * The named node serves the call as if it had come directly, with the caller's permissions. It never relays the call
 * again, so a call cannot go in circles.
 */
export class Relay {
  readonly #parts: RelayParts;

  constructor(parts: RelayParts) {
    this.#parts = parts;
  }

  /** Lets another member serve the call. Never rejects. */
  async pass(
    to: NodeId,
    operation: string,
    request: object,
    call: Call,
    timeoutMs: number | undefined,
  ): Promise<Relayed> {
    const { access, clients } = this.#parts;
    const refusal = access.refusal(call.caller, "known") ?? this.#refusalFor(to);
    if (refusal !== undefined) return this.#ownAnswer(refusal);
    const ask = () => this.#ask(to, operation, request, call, timeoutMs || TIMEOUT_MS_DEFAULT);
    if (!isLongPoll(request)) return ask();
    // If the caller gives up, its place here is free at once. The other node's is when the wait is over.
    const held = await clients.longPolls.hold(call, async (poll) => {
      const ended = poll.sleep(timeoutMs || TIMEOUT_MS_DEFAULT).then(() => {
        return this.#ownAnswer(failure(Error_Code.UNAVAILABLE, `the wait for ${to} has ended`));
      });
      return Promise.race([ask(), ended]).finally(() => poll.end());
    });
    return "answer" in held ? held : this.#ownAnswer(held);
  }

  /** Serves a call that another node has relayed. */
  async answer(
    { operation, request, identity, from, leftMs }: RelayedCall,
    traceparent: string | undefined,
  ): Promise<RelayedReply> {
    const messages = MESSAGES.get(operation);
    if (messages === undefined) {
      const why = `node ${this.#parts.self} does not know the call: the client is of a newer version`;
      return create(RelayedReplySchema, { error: failure(Error_Code.INVALID, why) });
    }
    const { input, output } = messages;
    const answer = await serveOperation(this.#parts, operation, fromBinary(input, request), {
      caller: { identity: identity && identityFromWire(identity), from },
      leftMs,
      traceparent,
      show: (shown) => toJsonString(input, shown as never),
    });
    const epoch = this.#epoch;
    return isFailure(answer)
      ? create(RelayedReplySchema, { epoch, error: answer })
      : create(RelayedReplySchema, {
          epoch,
          answer: toBinary(output, create(output, answer as never)),
        });
  }

  #refusalFor(to: NodeId): Failure | undefined {
    const { self, peers } = this.#parts;
    if (peers.isUp(to) && !peers.refuses(to)) return undefined;
    const why = peers.addressOf(to) === undefined ? "knows no address of" : "gets no answer from";
    return failure(Error_Code.UNAVAILABLE, `node ${self} ${why} node ${to.slice(0, ID_SHOWN)}`);
  }

  async #ask(
    to: NodeId,
    operation: string,
    request: object,
    { caller: { identity, from }, leftMs, traceparent }: Call,
    timeoutMs: number,
  ): Promise<Relayed> {
    const { self, peers } = this.#parts;
    const { input, output } = MESSAGES.get(operation)!;
    const relayed = create(RelayedCallSchema, {
      operation,
      request: toBinary(input, request as never),
      from: `${from} through ${self}`,
      ...(identity && { identity: identityToWire(identity) }),
      ...(leftMs !== undefined && { leftMs: Math.ceil(leftMs * NODE_SHARE) }),
    });
    const options = { isDeadline: true, traceparent };
    const asked = await askPeer(peers, to, "relayed", relayed, timeoutMs, options);
    if (asked.type === "answer") {
      const { answer, error, epoch } = asked.value;
      return { answer: error ?? fromBinary(output, answer), epoch };
    }
    if (asked.type !== "error") {
      const code = asked.type === "lost" ? Error_Code.IN_DOUBT : Error_Code.UNAVAILABLE;
      return this.#ownAnswer(failure(code, `node ${self} has asked node ${to}: ${asked.reason}`));
    }
    return this.#ownAnswer(asked.value);
  }

  #ownAnswer(answer: Failure): Relayed {
    return { answer, epoch: this.#epoch };
  }

  get #epoch(): number {
    const { cluster } = this.#parts;
    return cluster.hasRing ? cluster.ring.record.epoch : 0;
  }
}

function identityToWire({ kind, ...rest }: Identity): Omit<RelayedIdentity, "$typeName"> {
  return { ...rest, isNode: kind === "node" };
}

function identityFromWire({ cluster, isNode, name, isAdmin }: RelayedIdentity): Identity {
  return { cluster, kind: isNode ? "node" : "user", name, isAdmin };
}
