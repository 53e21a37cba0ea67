import { pick } from "@coterie/core";
import { type ClientCall, ClientCallSchema, type ClientReply, create } from "@coterie/wire";
import type { CallOutcome } from "../../history/history.ts";
import { describe, outcomeOf } from "../client-answer.ts";
import { type CallBody, ClientLinks } from "../client-links.ts";
import { includeFirstRegion } from "../first-region.ts";
import type { Harness } from "../harness.ts";

type Kind = NonNullable<ClientCall["body"]["case"]>;
type ValueOf<Body, Of extends Kind> = Extract<Body, { case: Of; value: unknown }>["value"];

export interface Answer<Value> {
  readonly outcome: CallOutcome;
  /** Only if the outcome is `ok`. */
  readonly value: Value | undefined;
}

const TIMEOUT_MS = 1_500;

/** Makes each call once, at any node, as a client without an SDK does. So a call's outcome is that of one attempt. */
export class WireCaller {
  readonly #harness: Harness;
  readonly #links: ClientLinks;

  constructor(harness: Harness) {
    const { name, world, random } = harness;
    this.#harness = harness;
    this.#links = harness.own(new ClientLinks({ name, world, random: random.fork() }));
  }

  async call<Of extends Kind>(
    kind: Of,
    request: ValueOf<CallBody, Of>,
    key?: string,
  ): Promise<Answer<ValueOf<ClientReply["body"], Of>>> {
    const harness = this.#harness;
    const { name, world, cluster, random } = harness;
    const address = pick(random, cluster.nodes).clientAddress;
    const call = create(ClientCallSchema, { body: { case: kind, value: request } as CallBody });
    const { body } = call;
    if (!("bucket" in body.value! && body.value.bucket.endsWith("linearizable")))
      includeFirstRegion(world, address, call);
    const number = ++harness.calls;
    world.log.add(name, `begins call ${number}: ${kind} at ${address}`, key);
    const result = await this.#links.call(address, call, TIMEOUT_MS);
    const outcome = outcomeOf(result);
    world.log.add(name, `call ${number} is ${outcome}${describe(result)}`, key);
    harness.count(kind === "queryIndex" ? kind : `${kind}Indexed`, outcome);
    const value = outcome === "ok" && result.type === "reply" ? result.reply.body.value : undefined;
    return { outcome, value: value as ValueOf<ClientReply["body"], Of> | undefined };
  }
}
