import { InvalidArgumentError } from "@commander-js/extra-typings";

/** Parses `--faults` of `simulate` and `chaos`. */
export function faultList<Kind extends string>(
  kinds: readonly Kind[],
): (text: string) => readonly Kind[] {
  return (text) => {
    if (text === "all") return kinds;
    if (text === "none" || text === "") return [];
    return text.split(",").map((name) => {
      const kind = kinds.find((each) => each === name);
      if (kind !== undefined) return kind;
      throw new InvalidArgumentError(`${name} is none of ${kinds.join(", ")}.`);
    });
  };
}
