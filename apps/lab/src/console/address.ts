// The place of the visitor stands behind the "#" of the address, which browsers send to nobody.
import { signal } from "@preact/signals";
import type { Name } from "./cluster-look.ts";

export const TABS = ["Overview", "Nodes", "Data"] as const;

/** What the visitor looks at. */
export interface ConsoleAddress {
  readonly tab: (typeof TABS)[number];
  readonly node?: string | undefined;
  readonly bucket?: string | undefined;
  readonly group?: Name | undefined;
  readonly key?: Name | undefined;
  readonly prefix?: string | undefined;
  /** If set, the page lists the groups that begin with it, and no keys. */
  readonly groupPrefix?: string | undefined;
  /** For each page of a list before this one, the parameters that continue behind its last row. */
  readonly pages?: readonly string[] | undefined;
  /** The index that is queried, and the values of its first fields. */
  readonly index?: string | undefined;
  readonly equals?: readonly string[] | undefined;
}

type Parameter = string | readonly string[] | Name | undefined;

/** For addresses and for requests. A name that is no plain text goes into `NAME64`. */
export function queryOf(parameters: Readonly<Record<string, Parameter>>): string {
  const pairs = Object.entries(parameters).flatMap(([name, value = []]) => {
    if (typeof value === "string") return [[name, value]];
    if (!("text" in value)) return value.map((each) => [name, each]);
    return [value.base64 === undefined ? [name, value.text] : [`${name}64`, value.base64]];
  });
  return new URLSearchParams(pairs).toString();
}

export function hashOf({ tab, ...parameters }: ConsoleAddress): string {
  const query = queryOf(parameters);
  return `#/${tab.toLowerCase()}${query && `?${query}`}`;
}

function placeOf(hash: string): ConsoleAddress {
  const [, path, query] = /^#\/(\w*)\??(.*)/.exec(hash) ?? [];
  const given = new URLSearchParams(query);
  const text = (name: string): string | undefined => given.get(name) ?? undefined;
  const nameIn = (name: string): Name | undefined => {
    const [plain, base64] = [text(name), text(`${name}64`)];
    if (base64) return { text: spelled(base64), base64 };
    return plain ? { text: plain } : undefined;
  };
  return {
    tab: TABS.find((tab) => tab.toLowerCase() === path) ?? "Overview",
    node: text("node"),
    bucket: text("bucket"),
    group: nameIn("group"),
    key: nameIn("key"),
    prefix: text("prefix"),
    groupPrefix: text("groupPrefix"),
    pages: given.getAll("pages"),
    index: text("index"),
    equals: given.getAll("equals"),
  };
}

/** A name that is no plain text, in hexadecimal. */
function spelled(base64: string): string {
  try {
    return `0x${Uint8Array.fromBase64(base64, { alphabet: "base64url" }).toHex()}`;
  } catch {
    // Somebody has changed the address by hand.
    return base64;
  }
}

export const place = signal(placeOf(location.hash));

addEventListener("hashchange", () => {
  const to = placeOf(location.hash);
  if (to.tab !== place.value.tab) scrollTo(0, 0);
  place.value = to;
});

export function go(to: ConsoleAddress): void {
  location.hash = hashOf(to);
}
