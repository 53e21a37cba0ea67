import { create } from "@bufbuild/protobuf";
import { pick, randomBytes, toHex } from "@coterie/core";
import { ownersIn } from "@coterie/hash-ring/internal";
import { isFailure, type StorageNode } from "@coterie/node";
import {
  AmendRingChangeRequestSchema,
  BeginRingChangeRequestSchema,
  DropBucketRequestSchema,
  type GetRingChangeResponse,
  AmendRingChangeRequest_Order as Order,
  RepairRequestSchema,
} from "@coterie/wire";
import type { HarnessParts } from "../clients/harness.ts";
import type { SimulatedMachine } from "../cluster/simulated-machine.ts";
import type { RingOrder } from "../faults/ring-order.ts";

type Operators = StorageNode["operators"];
type Answer = Promise<{ readonly $typeName: string }>;

const ANSWER_MS = 120_000;
const POLL_MS = 500;

/** Carries out the commands of `coterie` that a recovery needs, as an operator types them. Time passes meanwhile. */
export class CommandLine {
  /** Whether a command with `--accept-loss` was sent. One that has failed may still have an effect. */
  hasAcceptedLoss = false;
  readonly #parts: HarnessParts;
  readonly #nodes: readonly SimulatedMachine[];

  /** Each command goes to any of `nodes`. They must run. */
  constructor(parts: HarnessParts, nodes: readonly SimulatedMachine[]) {
    this.#parts = parts;
    this.#nodes = nodes;
  }

  /** Returns the message if the command fails. It does not wait for the end of a ring change or a repair. */
  async run(line: string): Promise<string | undefined> {
    const { world, random } = this.#parts;
    const { id, storageNode } = pick(random, this.#nodes);
    const told = await world.until(this.#send(storageNode!.operators, line), ANSWER_MS);
    world.log.add("operator", `${line}, at ${id}: ${isFailure(told) ? told.message : "done"}`);
    return isFailure(told) ? told.message : undefined;
  }

  async ringStatus(): Promise<GetRingChangeResponse | undefined> {
    const told = await this.#parts.world.until(
      this.#anyNode.rings.progress({ advice: true }),
      ANSWER_MS,
    );
    return isFailure(told) ? undefined : told;
  }

  /** Returns whether `coterie repair` gives an all-clear. */
  async repair(): Promise<boolean> {
    const { world } = this.#parts;
    const { repairs } = this.#anyNode;
    let told: Awaited<ReturnType<typeof repairs.begin | typeof repairs.progress>> =
      await world.until(repairs.begin(create(RepairRequestSchema)), ANSWER_MS);
    while (!isFailure(told) && told.nodes.every(({ error }) => error === undefined)) {
      if (!told.nodes.some(({ running }) => running))
        return told.nodes.every(({ failed }) => failed === 0);
      await world.run(POLL_MS);
      told = await world.until(repairs.progress(), ANSWER_MS);
    }
    return false;
  }

  get #anyNode(): Operators {
    return pick(this.#parts.random, this.#nodes).storageNode!.operators;
  }

  #send({ rings, buckets, repairs }: Operators, line: string): Answer {
    const { cluster, random } = this.#parts;
    const [command, verb = "", ...names] = line.split(" --")[0]!.trim().split(" ");
    const acceptLoss = line.includes("--accept-loss");
    this.hasAcceptedLoss ||= acceptLoss;
    const region = /--region (\S+)/.exec(line)?.[1];
    if (command === "repair") return repairs.begin(create(RepairRequestSchema, { acceptLoss }));
    if (verb === "drop") return buckets.drop(create(DropBucketRequestSchema, { name: names[0]! }));
    if (region !== undefined && verb !== "join")
      names.push(...ownersIn(cluster.ring.record.owners, region).map(({ id }) => id));
    const order = { force: Order.FORCE, abort: Order.ABORT, resume: Order.RESUME }[verb];
    if (order !== undefined)
      return rings.amend(create(AmendRingChangeRequestSchema, { order, gone: names, acceptLoss }));
    const id = toHex(randomBytes(random, 8));
    const change = this.#changeOf(verb, names);
    return rings.begin(create(BeginRingChangeRequestSchema, { id, change, acceptLoss }));
  }

  #changeOf(verb: string, nodes: string[]): RingOrder {
    const { cluster } = this.#parts;
    switch (verb) {
      case "join": {
        const zones = nodes.map((id) => cluster.zoneOf(cluster.node(id)));
        return { case: "join", value: { nodes, zones, region: cluster.node(nodes[0]!).region! } };
      }
      case "leave":
      case "remove":
        return { case: verb, value: { nodes } };
      case "weight":
        return { case: "weigh", value: { node: nodes[0]!, weight: Number(nodes[1]) } };
      case "replace": {
        const pairs = nodes.flatMap((old, i) => (i % 2 === 0 ? [{ old, by: nodes[i + 1]! }] : []));
        return { case: "replaceAll", value: { pairs } };
      }
      default:
        throw new Error(`the simulated operator does not know "ring ${verb}"`);
    }
  }
}
