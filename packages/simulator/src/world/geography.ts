import type { EventLog } from "./event-log.ts";

interface Link {
  delayMs: number;
  isCut: boolean;
}

const DEFAULT_ROUND_TRIP_MS = 80;

/** The regions of nodes and clients, and the long links between them. A client in no region is near every node. */
export class Geography {
  readonly #log: EventLog;
  readonly #onHealed: () => void;
  readonly #regionOfEndpoint = new Map<string, string>();
  /** By the sending region, then by the receiving one. */
  readonly #links = new Map<string, Map<string, Link>>();

  constructor(log: EventLog, onHealed: () => void) {
    this.#log = log;
    this.#onHealed = onHealed;
  }

  get regions(): string[] {
    return [...this.#links.keys()];
  }

  /** Puts an address of a node, or the name of a client, into a region. */
  place(endpoint: string, region: string | undefined): void {
    if (region === undefined) return;
    this.#regionOfEndpoint.set(endpoint, region);
    if (this.#links.has(region)) return;
    const own = new Map<string, Link>();
    for (const [other, theirs] of this.#links) {
      own.set(other, { delayMs: DEFAULT_ROUND_TRIP_MS / 2, isCut: false });
      theirs.set(region, { delayMs: DEFAULT_ROUND_TRIP_MS / 2, isCut: false });
    }
    this.#links.set(region, own);
  }

  regionOf(endpoint: string): string | undefined {
    return this.#regionOfEndpoint.get(endpoint);
  }

  /** Undefined unless the endpoints are in different regions. */
  readonly longLink = (from: string, to: string): Readonly<Link> | undefined => {
    const here = this.regionOf(from);
    return here === undefined ? undefined : this.#links.get(here)!.get(this.regionOf(to) ?? here);
  };

  /** Asks `roundTripMs` once for each pair of regions. */
  setRoundTrips(roundTripMs: (a: string, b: string) => number): void {
    for (const [a, links] of this.#links) {
      for (const [b, link] of links) {
        if (a > b) continue;
        link.delayMs = roundTripMs(a, b) / 2;
        this.#links.get(b)!.get(a)!.delayMs = link.delayMs;
      }
    }
  }

  /** Cuts a region off from all others, with its clients. Connections stay half-open. */
  cutOff(region: string): void {
    for (const other of this.#links.get(region)!.keys()) {
      this.cutOneWay(region, other);
      this.cutOneWay(other, region);
    }
  }

  cutOneWay(from: string, to: string): void {
    this.#log.add("network", `cuts the regions ${from} -> ${to}`);
    this.#links.get(from)!.get(to)!.isCut = true;
  }

  /** Ends all cuts between regions. */
  heal(): void {
    const links = [...this.#links.values()].flatMap((each) => [...each.values()]);
    if (!links.some(({ isCut }) => isCut)) return;
    this.#log.add("network", "heals between the regions");
    for (const link of links) link.isCut = false;
    this.#onHealed();
  }
}
