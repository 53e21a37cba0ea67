import { ProxyNetwork, type ProxyTarget } from "./proxy-network.ts";
import type { Route } from "./proxy-pump.ts";

/** Long links between the regions of a local cluster. Clients are near every node. */
export class RegionNetwork {
  readonly proxies: ProxyNetwork;
  readonly #longRoutes: readonly Route[];

  private constructor(proxies: ProxyNetwork, longRoutes: readonly Route[]) {
    this.proxies = proxies;
    this.#longRoutes = longRoutes;
  }

  static async open(
    targets: readonly (ProxyTarget & { readonly region: string })[],
  ): Promise<RegionNetwork> {
    const proxies = await ProxyNetwork.open(targets);
    const longRoutes = targets.flatMap((from) =>
      targets.filter((to) => to.region !== from.region).map((to) => proxies.route(from.id, to.id)),
    );
    return new RegionNetwork(proxies, longRoutes);
  }

  /** All that was sent over the long links, in both directions. */
  get bytes(): number {
    return this.#longRoutes.reduce((sum, { bytes }) => sum + bytes, 0);
  }

  setRoundTrip(ms: number): void {
    for (const route of this.#longRoutes) route.delayMs = ms / 2;
  }

  /** A cut is silent: no connection is refused or closed. */
  setCut(isCut: boolean): void {
    for (const route of this.#longRoutes) route.held = isCut;
    this.proxies.move();
  }
}
