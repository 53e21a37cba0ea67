import { signal } from "@preact/signals";
import type { Name } from "./cluster-look.ts";

/** What the visitor looks at. */
export interface ConsoleAddress {
  readonly tab: "Overview" | "Nodes" | "Data";
  readonly node?: string | undefined;
  readonly bucket?: string | undefined;
  readonly group?: Name | undefined;
  readonly key?: Name | undefined;
  readonly prefix?: string;
  /** If set, the page lists the groups that begin with it, and no keys. */
  readonly groupPrefix?: string | undefined;
  /** The last row of each page before this one. */
  readonly pages?: readonly { readonly after?: Name; readonly afterGroup?: Name | undefined }[];
}

const stored = (): ConsoleAddress => history.state ?? { tab: "Overview" };

/** It survives a reload, and "back" works. It is no part of the address, because keys may be secrets. */
export const place = signal(stored());

addEventListener("popstate", () => {
  place.value = stored();
});

export function go(to: ConsoleAddress): void {
  history.pushState(to, "");
  if (to.tab !== place.value.tab) scrollTo(0, 0);
  place.value = to;
}
