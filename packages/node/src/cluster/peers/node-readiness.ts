import { Error_Code } from "@coterie/wire";
import { type Failure, failure } from "../../local/wire/failure.ts";

/** Whether this node takes requests of clients and operators. It does not while it starts or stops. */
export class NodeReadiness {
  #whyNotReady: string | undefined = "this node is starting";
  #awaitsRaise = false;
  /**
   * Calls of other nodes that wait while this node asks whether its disk has gone back. Undefined if calls pass. Each
   * is told whether it may be carried out.
   */
  heldPeerCalls: ((mayRun: boolean) => void)[] | undefined;

  releasePeerCalls(mayRun: boolean): void {
    const held = this.heldPeerCalls ?? [];
    this.heldPeerCalls = undefined;
    for (const release of held) release(mayRun);
  }

  /** Why requests are refused at present, as a sentence. Undefined if they are accepted. */
  get whyNotReady(): string | undefined {
    return this.#whyNotReady;
  }

  /** The answer to a request while the node takes none. */
  get refusal(): Failure | undefined {
    const why = this.#whyNotReady;
    return why === undefined ? undefined : failure(Error_Code.NOT_READY, why);
  }

  /** Set while all that the node waits for is a ring of a higher feature level. Says what the operator can do. */
  get whyNotRaised(): string | undefined {
    return this.#awaitsRaise ? this.#whyNotReady : undefined;
  }

  /** The answer to a request that shows or changes the ring. The raise may need an operator, so these pass then. */
  get ringRefusal(): Failure | undefined {
    return this.#awaitsRaise ? undefined : this.refusal;
  }

  /** Lets requests about the ring pass from now on. */
  awaitRaise(): void {
    this.#awaitsRaise = true;
  }

  /** Sets why the node does not serve yet. Clients and operators are told this sentence. */
  setNotReady(reason: string): void {
    this.#whyNotReady = reason;
  }

  becomeReady(): void {
    this.#whyNotReady = undefined;
    this.#awaitsRaise = false;
  }

  /** Refuses requests from now on. Running ones go on. */
  refuseRequests(): void {
    this.#whyNotReady = "this node is stopping: send the request to another";
    this.#awaitsRaise = false;
    this.releasePeerCalls(false);
  }
}
