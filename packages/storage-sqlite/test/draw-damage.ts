import { copyFileSync, existsSync, readFileSync, rmSync, truncateSync } from "node:fs";
import { basename, join } from "node:path";
import { below, pick, type Random, randomBytes } from "@coterie/core";
import { overwrite } from "./damage-files.ts";

const PAGE = 8_192;

/** Does something to one file that disks or people do, and says what. `earlier` are older copies of its directory. */
export function damageFile(random: Random, file: string, earlier: readonly string[]): string {
  const kind = pick(random, ["missing", "old", "old", "short"] as const);
  if (kind === "missing") rmSync(file);
  if (kind === "short") truncateSync(file, below(random, readFileSync(file).length + 1));
  if (kind !== "old") return `${basename(file)} is ${kind}`;
  const copy = join(pick(random, earlier), basename(file));
  if (existsSync(copy)) copyFileSync(copy, file);
  else rmSync(file);
  return `${basename(file)} is as in ${basename(join(copy, ".."))}`;
}

/** Changes a bit, a byte or a block of a file, and says which. */
export function damageBytes(random: Random, file: string): string {
  const bytes = readFileSync(file);
  if (bytes.length === 0) return `${basename(file)} is empty`;
  const at = drawOffset(random, bytes) % bytes.length;
  const kind = pick(random, ["bit", "bit", "bit", "byte", "zeros", "noise", "misplaced"] as const);
  if (kind === "bit" || kind === "byte") {
    const mask = kind === "bit" ? 1 << below(random, 8) : 1 + below(random, 255);
    overwrite(file, at, Uint8Array.of(bytes[at]! ^ mask));
    return `${basename(file)}: byte ${at} has changed by ${mask}`;
  }
  const size = pick(random, [512, 4_096, PAGE, 65_536]);
  const start = at - (at % size);
  const length = Math.min(size, bytes.length - start);
  const source = size * below(random, Math.ceil(bytes.length / size));
  const blocks = {
    zeros: () => new Uint8Array(length),
    noise: () => randomBytes(random, length),
    misplaced: () => bytes.subarray(source, source + length),
  };
  overwrite(file, start, blocks[kind]());
  return `${basename(file)}: ${length} bytes from ${start} are ${kind}`;
}

/** Most bytes belong to values, whose checksums find any change. So this prefers the structure of a file. */
function drawOffset(random: Random, bytes: Buffer): number {
  const pages = Array.from({ length: Math.ceil(bytes.length / PAGE) }, (_, i) => i * PAGE);
  const ofTrees = pages.filter((at) => [2, 5, 10, 13].includes(bytes[at]!));
  const page = pick(random, ofTrees.length > 0 ? ofTrees : pages);
  const number = (at: number): number => 256 * (bytes[at] ?? 0) + (bytes[at + 1] ?? 0);
  const pointer = page + (bytes[page]! < 8 ? 12 : 8) + 2 * below(random, number(page + 3) || 1);
  const places = [
    () => below(random, bytes.length),
    () => below(random, bytes.length),
    () => below(random, 100), // the header of the file
    () => PAGE - 1 - below(random, 1_200), // the schema
    () => page + below(random, 12), // the header of a page
    () => pointer + below(random, 2), // the pointer to a cell
    () => page + number(pointer) + below(random, 8), // its child and its types
    () => page + number(pointer) + below(random, 40), // its key
  ];
  return pick(random, places)();
}
