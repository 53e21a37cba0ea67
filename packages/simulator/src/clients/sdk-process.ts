import { type ClientDialer, Store, type StorePorts } from "@coterie/client/core";
import { below, pick, type SeededRandom } from "@coterie/core";
import type { ClientReply } from "@coterie/wire";
import type { SimulatedCluster } from "../cluster/simulated-cluster.ts";
import { MachineClock, SimulatedProcess } from "../cluster/simulated-process.ts";
import type { World } from "../world/world.ts";

export interface SdkProcessOptions {
  readonly name: string;
  readonly world: World;
  readonly cluster: SimulatedCluster;
  readonly random: SeededRandom;
  /** Where the process runs. It begins with the addresses of the nodes there. */
  readonly region?: string | undefined;
  /** The only address that it begins with. */
  readonly address?: string;
  /** How far its wall clock is ahead, from its start on. */
  readonly errorMs?: number;
  /** How many calls each of its sessions carries at once. */
  readonly inFlightMax?: number;
  /** The SDK and the nodes take each other for releases that know no windows. */
  readonly ignoresWindow?: boolean;
  readonly ports?: Pick<StorePorts, "asyncStorage" | "tableSize">;
  readonly storeOptions?: ConstructorParameters<typeof Store>[2];
  /** Sees each reply of a node, also those that the SDK hides from its caller. */
  readonly onReply?: (node: string, body: ClientReply["body"]) => void;
}

const TIMEOUT_MS = 1_500;
/** Less often than the shipped default, with which heartbeats are most of the events in a run. */
const HEARTBEAT_MS = 1_500;
const FAULT_GAP_MS_MAX = 400;
/** Longer than a call, and shorter than the silence after which a session is given up. */
const HOLD_MS_MAX = 2_000;

/** An application's process with the shipped SDK, on virtual time. */
export class SdkProcess {
  readonly store: Store;
  readonly clock: MachineClock;
  readonly process: SimulatedProcess;
  readonly #options: SdkProcessOptions;

  constructor(options: SdkProcessOptions) {
    const { name, world, cluster, random, region, inFlightMax, storeOptions } = options;
    this.#options = options;
    this.clock = new MachineClock(world.time);
    this.clock.offsetMs = options.errorMs ?? 0;
    this.process = new SimulatedProcess(world.time, this.clock);
    world.endpoints.add(name);
    world.geography.place(name, region);
    const direct: ClientDialer = this.process.dialer(world.network.dialer(name));
    const network = options.ignoresWindow ? withoutWindows(direct) : direct;
    // The successor of a node has another address, and takes over the one for clients.
    const clientAddressOf = (to: string): string =>
      cluster.nodes.find(({ address }) => address === to)?.clientAddress ?? `${to}/clients`;
    const dialer: ClientDialer = {
      dial: (to, events) =>
        network.dial(clientAddressOf(to), {
          closed: (reason) => events.closed(reason),
          receiving: () => events.receiving?.(),
          frame: (frame) => {
            for (const { body } of frame.responses) options.onReply?.(to, body);
            events.frame(frame);
          },
        }),
    };
    const limits = { heartbeatMs: HEARTBEAT_MS, ...(inFlightMax && { inFlightMax }) };
    this.store = new Store(
      options.address
        ? [options.address]
        : cluster.nodes
            .filter((node) => !region || node.region === region)
            .map(({ address }) => address),
      {
        dialer,
        clock: this.process,
        timers: this.process,
        random: random.fork(),
        ...options.ports,
      },
      { name, timeoutMs: TIMEOUT_MS, limits, ...storeOptions },
    );
  }

  static async start(options: SdkProcessOptions): Promise<SdkProcess> {
    const started = new SdkProcess(options);
    await options.world.until(started.store.ready(10_000), 20_000);
    return started;
  }

  /** From now on, each answer takes up to `delayMsMax` longer, as if the nodes were congested. */
  slowDownAnswers(delayMsMax: number): void {
    const { name, world, cluster, random } = this.#options;
    for (const { clientAddress } of cluster.nodes)
      world.network.delay(clientAddress, name, () => 1 + below(random, delayMsMax));
  }

  /** Breaks sessions and holds back requests or answers, so that the SDK retries and hedges, and copies arrive late. */
  async disturbUntil(isOver: () => boolean): Promise<void> {
    const { name, world, cluster, random } = this.#options;
    const { network, time } = world;
    while (!isOver()) {
      const node = pick(random, cluster.nodes).clientAddress;
      const [from, to] = below(random, 2) === 0 ? [name, node] : [node, name];
      const breaks = below(random, 4) === 0;
      network.hold(from, to);
      time.after(below(random, HOLD_MS_MAX), () => {
        if (breaks) network.break(from, to);
        network.release(from, to);
      });
      await world.sleep(below(random, FAULT_GAP_MS_MAX));
    }
    await world.sleep(HOLD_MS_MAX);
  }
}

function withoutWindows(dialer: ClientDialer): ClientDialer {
  return {
    dial(to, events) {
      const channel = dialer.dial(to, {
        ...events,
        frame(frame) {
          events.frame(Object.assign(frame, { window: undefined }));
        },
      });
      return {
        pause: () => channel.pause(),
        resume: () => channel.resume(),
        close: (reason) => channel.close(reason),
        send(frame, written) {
          if (frame.hello) frame.hello.knowsWindow = false;
          for (const call of frame.requests) call.goesFirst &&= false;
          channel.send(frame, written);
        },
      };
    },
  };
}
