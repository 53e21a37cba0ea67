import { decodeReply, decodeRequest } from "@coterie/caspaxos";
import { decodeUtf8, type NodeId, nodeIdsIn } from "@coterie/core";
import type { CarriedFrame } from "@coterie/peer-session/testing";
import { decodeIntent, readableLinearizableState } from "@coterie/quorum/internal";
import { parseRowKey } from "@coterie/shard-engine";
import { operationsOf } from "@coterie/versions";
import {
  type Change,
  type ClientCall,
  type ClientReply,
  type ExchangeRequest,
  type ExchangeResponse,
  LinearizableStep,
  type PeerCall,
  type PeerReply,
} from "@coterie/wire";
import { textOf } from "../clients/client-answer.ts";

/** Why a message is sent. `upkeep` is everything that no key is the reason for: membership, the ring, heartbeats. */
export type MessageWork =
  | "client"
  | "forward"
  | "write"
  | "read"
  /** A fallback is to keep a write for a primary. */
  | "hint"
  /** A primary gets a write that was kept for it. */
  | "handoff"
  /** A replica gets what it lacks, because a read or a comparison has found the difference. */
  | "repair"
  | "upkeep";

/** One message between two nodes, or between a client and a node. */
export interface Message {
  /** Counts the messages of this cluster, so it names the same message whenever the seed is played again. */
  readonly number: number;
  /** A node, or the name of a client. */
  readonly from: string;
  readonly to: string;
  /** The call, or the call that is answered, by the name of its field in `proto/`. */
  readonly kind: string;
  readonly work: MessageWork;
  readonly isReply: boolean;
  /** The answer is an error or a refusal. */
  readonly isRefusal: boolean;
  readonly key: string | undefined;
  /** What a node asks of the others to agree on a ring or on a linearizable key: first a promise, then to accept. */
  readonly phase: "prepare" | "accept" | undefined;
  /** The step of a transaction that the coordinator of a key is to take, such as `intend` or `commit`. */
  readonly step?: string | undefined;
  /** The primaries for which a fallback is to keep a write. */
  readonly hintFor: readonly NodeId[];
  /** Ids of the operations whose values it carries. Of data types: what a client asks or reads, in words or as JSON. */
  readonly operations: readonly string[];
  /** When it was sent, when it arrives, and how to hold it back. Messages sent together share a frame. */
  readonly carrier: CarriedFrame;
}

type AnyRequest = PeerCall | ClientCall;
type AnyResponse = PeerReply | ClientReply;
type Frame = Partial<Pick<ExchangeRequest, "requests"> & Pick<ExchangeResponse, "responses">>;
type Asked = Pick<Message, "kind" | "work" | "key" | "phase" | "step" | "hintFor"> & {
  readonly withValues: boolean;
};

const CLIENTS = "/clients";
const HEARTBEAT: Asked = {
  kind: "heartbeat",
  work: "upkeep",
  key: undefined,
  phase: undefined,
  hintFor: [],
  withValues: false,
};

/**
 * Reads the frames of a simulated network as messages. `keepsHint` says whether a node keeps a write of a key for
 * another node: only this tells a handoff from a repair.
 */
export class MessageReader {
  readonly #keepsHint: (keeper: NodeId, key: string, primary: NodeId) => boolean;
  /** What was asked, by the two ends and the number of the call. Answers name only the number. */
  readonly #asked = new Map<string, Asked>();
  #number = 0;

  constructor(keepsHint: (keeper: NodeId, key: string, primary: NodeId) => boolean) {
    this.#keepsHint = keepsHint;
  }

  messagesOf(carrier: CarriedFrame): Message[] {
    const from = placeOf(carrier.from);
    const to = placeOf(carrier.to);
    const { requests = [], responses = [] } = carrier.frame as Frame;
    if (requests.length + responses.length === 0) {
      const nothing = { isReply: false, isRefusal: false, operations: [] };
      return [{ number: this.#number++, from, to, ...HEARTBEAT, ...nothing, carrier }];
    }
    return [
      ...requests.map((call) => this.#call(from, to, call, carrier)),
      ...responses.map((reply) => this.#reply(from, to, reply, carrier)),
    ];
  }

  #call(from: string, to: string, call: AnyRequest, carrier: CarriedFrame): Message {
    const { body } = call;
    const isClient = carrier.to.endsWith(CLIENTS);
    const key = keyOf(call);
    const kind = body.case ?? "nothing";
    const hintFor = body.case === "merge" ? nodeIdsIn(body.value.hintFor) : [];
    const work = this.#workOf(from, to, call, isClient, key);
    const step = body.case === "transactionStep" ? body.value.type : undefined;
    const asked = { kind, key, phase: phaseOf(call), hintFor, work, ...(step && { step }) };
    const withValues = body.case === "get" || (body.case === "read" && !body.value.causalityOnly);
    this.#asked.set(`${from} ${to} ${isClient} ${call.id}`, { ...asked, withValues });
    return {
      number: this.#number++,
      from,
      to,
      ...asked,
      isReply: false,
      isRefusal: false,
      operations: operationsIn(call),
      carrier,
    };
  }

  #reply(from: string, to: string, reply: AnyResponse, carrier: CarriedFrame): Message {
    const isClient = carrier.from.endsWith(CLIENTS);
    const name = `${to} ${from} ${isClient} ${reply.id}`;
    const { withValues, ...asked } = this.#asked.get(name) ?? HEARTBEAT;
    this.#asked.delete(name);
    const { body } = reply;
    const isRefusal =
      body.case === "error" ||
      isConflict(reply) ||
      refuses(body.value) ||
      refusesStep(asked, reply);
    let operations: readonly string[] = [];
    if (withValues && body.case === "read" && body.value.versions.length > 0) {
      operations = operationsOf(body.value.versions).present;
    } else if (withValues && body.case === "get") {
      operations = body.value.siblings.map(({ value }) => decodeUtf8(value));
    }
    return {
      number: this.#number++,
      from,
      to,
      ...asked,
      isReply: true,
      isRefusal,
      operations,
      carrier,
    };
  }

  #workOf(
    from: string,
    to: string,
    { body }: AnyRequest,
    isClient: boolean,
    key: string | undefined,
  ): MessageWork {
    if (isClient) return "client";
    switch (body.case) {
      case "put":
      case "get":
      case "delete":
      case "update":
      case "increment":
      case "transactionStep":
        return "forward";
      case "linearizableKey":
        return body.value.step === LinearizableStep.ACCEPT ? "write" : "read";
      case "read":
      case "linearizableRange":
        return "read";
      case "merge":
        if (body.value.hintFor !== "") return "hint";
        if (!body.value.repair) return "write";
        return key !== undefined && this.#keepsHint(from, key, to) ? "handoff" : "repair";
      default:
        return "upkeep";
    }
  }
}

function placeOf(address: string): string {
  return address.endsWith(CLIENTS) ? address.slice(0, -CLIENTS.length) : address;
}

function keyOf({ body }: AnyRequest): string | undefined {
  switch (body.case) {
    case "put":
    case "get":
    case "delete":
    case "update":
    case "increment":
      return textOf((body.value.groupedKey ?? body.value).key);
    case "commit":
      return body.value.keys[0] && textOf(body.value.keys[0].key);
    case "merge":
    case "read":
    case "linearizableKey":
    case "transactionStep":
    case "explain":
      return textOf(parseRowKey(body.value.rowKey).key);
    default:
      return undefined;
  }
}

function phaseOf({ body }: AnyRequest): Message["phase"] {
  if (body.case === "register") return decodeRequest(body.value.request).type;
  if (body.case !== "linearizableKey") return undefined;
  const { step } = body.value;
  if (step === LinearizableStep.PREPARE) return "prepare";
  return step === LinearizableStep.ACCEPT ? "accept" : undefined;
}

function operationsIn({ body }: AnyRequest): readonly string[] {
  switch (body.case) {
    case "merge":
      return operationsOf(body.value.versions).present;
    case "put":
      return [textOf(body.value.value)];
    case "commit":
      return body.value.keys.flatMap(({ value }) => (value.length === 0 ? [] : [textOf(value)]));
    case "transactionStep": {
      const { intent } = body.value;
      const content = intent.length === 0 ? undefined : decodeIntent(intent).write?.content;
      return content === undefined ? [] : [textOf(content.value)];
    }
    case "update":
      return body.value.changes.map(changeInWords);
    case "linearizableKey": {
      const { state } = body.value;
      const content = state.length === 0 ? undefined : readableLinearizableState(state)?.content;
      return content === undefined ? [] : [textOf(content.value)];
    }
    default:
      return [];
  }
}

function changeInWords({ act }: Change): string {
  const { value } = act;
  return `${act.case} ${value instanceof Uint8Array ? JSON.parse(decodeUtf8(value)) : value}`;
}

/** An acceptor has promised to listen to somebody else. */
function isConflict({ body }: AnyResponse): boolean {
  if (body.case !== "register" || body.value.reply.length === 0) return false;
  return decodeReply(body.value.reply).type === "conflict";
}

/** Whoever asks to close an attempt wants to hear "closed". */
function refusesStep({ step }: Pick<Message, "step">, { body }: AnyResponse): boolean {
  if (body.case !== "transactionStep" || step === "close") return false;
  return !["done", "repeated", "ok"].includes(body.value.type);
}

function refuses(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return false;
  if ("refusal" in value && value.refusal !== 0) return true;
  return "outvotedBy" in value && value.outvotedBy !== undefined;
}
