import { create } from "@bufbuild/protobuf";
import { below, pick } from "@coterie/core";
import { ClientCallSchema, type ClientReply, type GetResponse } from "@coterie/wire";
import { bytesOf, describe, outcomeOf, textOf } from "../client-answer.ts";
import { type CallBody, ClientLinks } from "../client-links.ts";
import { includeFirstRegion } from "../first-region.ts";
import type { Harness } from "../harness.ts";

export const DAY_MS = 86_400_000;
const TIMEOUT_MS = 1_500;
const LATE_MS_MAX = 3_000;

/** Sends single calls without the SDK, which would not name an old generation or ask a removed node. */
export class LifecycleClient {
  readonly #harness: Harness;
  readonly #name: string;
  readonly #links: ClientLinks;

  constructor(harness: Harness, name: string) {
    const { world, random } = harness;
    this.#name = name;
    this.#harness = harness;
    this.#links = harness.own(new ClientLinks({ name, world, random }));
  }

  /** Asks any of `nodes`, once. `about` is for the log. */
  async call(
    body: CallBody,
    about = "",
    nodes: readonly { id: string; clientAddress: string }[] = this.#harness.cluster.nodes,
  ): Promise<ClientReply["body"]> {
    const { world, random } = this.#harness;
    const { id, clientAddress } = pick(random, nodes);
    const call = create(ClientCallSchema, { body });
    includeFirstRegion(world, clientAddress, call);
    const request = call.body.value!;
    const key = "key" in request ? textOf(request.key) : undefined;
    const kind = "lookUp" in request && request.lookUp ? "lookUp" : body.case!;
    const what = `${kind} ${++this.#harness.calls}`;
    world.log.add(this.#name, `sends ${what} to ${id} ${about}`, key);
    const result = await this.#links.call(clientAddress, call, TIMEOUT_MS);
    world.log.add(this.#name, `${what} is ${outcomeOf(result)}${describe(result)}`, key);
    if (["touch", "dropBucket", "alterBucket", "define"].includes(kind))
      this.#harness.count(kind, outcomeOf(result));
    return result.type === "reply" ? result.reply.body : { case: undefined };
  }

  /** Sometimes sends a call again, seconds later, like an attempt that was stuck. */
  maybeRepeat(body: CallBody): void {
    const { world, random } = this.#harness;
    if (below(random, 3) > 0) return;
    world.time.after(below(random, LATE_MS_MAX), () => {
      if (!this.#harness.isOver) void this.call(body, "again");
    });
  }

  /** Reads a key after everything has healed. It is a violation if that is not possible. */
  async readInTheEnd(bucket: string, key: string, r: number): Promise<GetResponse | undefined> {
    const value = { bucket, key: bytesOf(key), r, strict: true };
    return this.#harness.insist(key, "it cannot be read", async () => {
      const read = await this.call({ case: "get", value });
      return read.case === "get" && read.value;
    });
  }

  /** Every offset that the clock of a node has had. Leaps add up, so they can reach days. */
  get clockOffsetsMs(): number[] {
    return this.#harness.cluster.nodes.flatMap(({ clock }) => [...clock.offsetsMs]);
  }

  /** Whether the clock of a node may have shown this time already. */
  mayHaveReached(wallMs: number): boolean {
    return this.#harness.world.time.nowMs() + Math.max(...this.clockOffsetsMs) >= wallMs;
  }
}
