import type { Version, VersionSet } from "@coterie/versions";
import { Contents } from "./contents.ts";
import { entryOf, type Kind, type KindAndPath, placeOf } from "./entry.ts";

/** What readers see where in a key. It refuses a change that takes a field for something else. */
export class Shape {
  /** By encoded path (`Place`). */
  readonly #contents = new Map<string, Contents>();

  constructor({ siblings }: VersionSet) {
    for (const version of siblings) if (!version.tombstone) this.add(version);
  }

  add(version: Version): void {
    const path = version.encoding === "entry" ? placeOf(version.value).encodedPath : "";
    const contents = this.#contents.get(path) ?? new Contents();
    this.#contents.set(path, contents);
    contents.add(version, entryOf(version));
  }

  /** What stands there instead of a value of this kind. Undefined if nothing else does. */
  otherThan({ kind, encodedPath }: KindAndPath): Kind | "map" | undefined {
    const known = this.#contents.get(encodedPath)?.kind;
    if (known !== undefined) return known === kind ? undefined : known;
    for (const [otherPath, contents] of this.#contents) {
      const other = contents.kind;
      if (other === undefined) continue;
      if (encodedPath.startsWith(otherPath)) return other;
      if (otherPath.startsWith(encodedPath)) return "map";
    }
    return undefined;
  }
}
