import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { below, pick, type SeededRandom } from "@coterie/core";
import { ClientCallSchema, type ClientReply, type GetResponse } from "@coterie/wire";
import type { Violation } from "../../checkers/violation.ts";
import type { SimulatedCluster } from "../../cluster/simulated-cluster.ts";
import type { World } from "../../world/world.ts";
import { bytesOf, describe, outcomeOf, textOf } from "../client-answer.ts";
import { ClientLinks } from "../client-links.ts";
import { includeFirstRegion } from "../first-region.ts";

export type CallBody = NonNullable<MessageInitShape<typeof ClientCallSchema>["body"]>;

export interface LifecycleParts {
  readonly world: World;
  readonly cluster: SimulatedCluster;
  readonly random: SeededRandom;
}

export const DAY_MS = 86_400_000;
const TIMEOUT_MS = 1_500;
const LATE_MS_MAX = 3_000;
const TRIES_MAX = 20;
/** Pauses grow by their first length with this many calls, so that a run of minutes stays cheap. */
const SLOWING_CALLS = 300;

/** The connections, the pace and the findings that all parts of `Lifecycle` share. */
export class LifecycleClient {
  readonly #parts: LifecycleParts;
  readonly #name: string;
  readonly #links: ClientLinks;
  #calls = 0;
  isOver = false;
  /** Whether its strict calls are `local` in every region. */
  staysLocal = false;
  /** The calls that no other clients make, by kind and outcome. */
  readonly tally: Record<string, number> = {};
  readonly violations: Violation[] = [];

  constructor(parts: LifecycleParts, name = "life") {
    this.#name = name;
    this.#parts = parts;
    this.#links = new ClientLinks({ name, ...parts });
    parts.world.endpoints.add(this.#name);
  }

  /** Asks any of `nodes`, once. `about` is for the log. */
  async call(
    body: CallBody,
    about = "",
    nodes: readonly { id: string; clientAddress: string }[] = this.#parts.cluster.nodes,
  ): Promise<ClientReply["body"]> {
    const { world, random } = this.#parts;
    const { id, clientAddress } = pick(random, nodes);
    const call = create(ClientCallSchema, { body });
    if (!this.staysLocal) includeFirstRegion(world, clientAddress, call);
    const request = call.body.value!;
    const key = "key" in request ? textOf(request.key) : undefined;
    const kind = "lookUp" in request && request.lookUp ? "lookUp" : body.case!;
    const what = `${kind} ${++this.#calls}`;
    world.log.add(this.#name, `sends ${what} to ${id} ${about}`, key);
    const result = await this.#links.call(clientAddress, call, TIMEOUT_MS);
    world.log.add(this.#name, `${what} is ${outcomeOf(result)}${describe(result)}`, key);
    if (["touch", "getRange", "readFeed", "dropBucket", "alterBucket", "define"].includes(kind)) {
      const name = `${kind} ${outcomeOf(result)}`;
      this.tally[name] = (this.tally[name] ?? 0) + 1;
    }
    return result.type === "reply" ? result.reply.body : { case: undefined };
  }

  /** Sometimes sends a call again, seconds later, like an attempt that was stuck. */
  maybeRepeat(body: CallBody): void {
    const { world, random } = this.#parts;
    if (below(random, 3) > 0) return;
    world.time.after(below(random, LATE_MS_MAX), () => {
      if (!this.isOver) void this.call(body, "again");
    });
  }

  /** Takes one step after the other, until the faults end. */
  async repeat(pauseMsMax: number, step: () => Promise<void>): Promise<void> {
    const { world, random } = this.#parts;
    while (!this.isOver) {
      await step();
      await world.sleep(below(random, pauseMsMax) * (1 + this.#calls / SLOWING_CALLS));
    }
  }

  /** Reads a key after everything has healed. It is a violation if that is not possible. */
  async readInTheEnd(bucket: string, key: string, r: number): Promise<GetResponse | undefined> {
    for (let tries = 0; tries < TRIES_MAX; tries++) {
      const read = await this.call({
        case: "get",
        value: { bucket, key: bytesOf(key), r, strict: true },
      });
      if (read.case === "get") return read.value;
      await this.#parts.world.sleep(500);
    }
    this.blame("answers", key, "it cannot be read, though all has healed");
    return undefined;
  }

  /** Every offset that the clock of a node has had. Leaps add up, so they can reach days. */
  get clockOffsetsMs(): number[] {
    return this.#parts.cluster.nodes.flatMap(({ clock }) => [...clock.offsetsMs]);
  }

  /** Whether the clock of a node may have shown this time already. */
  mayHaveReached(wallMs: number): boolean {
    return this.#parts.world.time.nowMs() + Math.max(...this.clockOffsetsMs) >= wallMs;
  }

  blame(checker: string, key: string | undefined, detail: string): void {
    this.#parts.world.log.add(this.#name, `finds that ${detail}`, key);
    this.violations.push({ checker, key, detail });
  }

  close(): void {
    this.#links.close();
  }
}
