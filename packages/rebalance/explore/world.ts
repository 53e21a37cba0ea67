// A *world* is one state of the exploration: what every node has, and what the clients do. It is a list of small
// numbers, because millions of them are copied and compared. The constants say what stands where, and what it means.
export type World = readonly number[];

// The first numbers are about the run as a whole.

/** The number of the history, which is all ring records that were chosen so far (`Explorer`). */
export const HISTORY = 0;
/** The operation that is under way: `WRITE`, `DELETE` or `READ`. */
export const OPERATION = 1;
/** The record under which the coordinator of the operation serves: its index in the history. It may lag behind. */
export const COORDINATOR = 2;
/** The nodes that have answered the operation, as a set. */
export const ANSWERS = 3;
/** The row that the read must find: `VALUE` or a tombstone. */
export const OWED = 4;
/** How many disks were lost. */
export const LOSSES = 5;
const HEAD = 6;

// The same numbers follow for each node, from `placeOf(node)` on.

/** The record under which the node serves: its index in the history. */
export const SERVES = 0;
/** What the node has of the key: `NOTHING`, `VALUE` or a tombstone. */
export const ROW = 1;
/** The sources that the node has scanned for the ring change that it knows, as a set. */
export const SCANNED = 2;
/**
 * The operation whose request has passed the comparison of epochs and is not written yet. 0 if there is none. Only used
 * when the condition is taken away that both happen in one step.
 */
export const STAGED = 3;
/** 1 if the node has answered the sweep of the last collection round, or was told of that round since. */
export const KNOWS_COLLECTION = 4;
/** Whether the node may lack data since it lost its disk: see `Recoveries`. */
export const RECOVERS = 5;
/** The sources that the node has read since it lost its disk, as a set. */
export const READ_FROM = 6;
const WIDTH = 7;

// What a node has of the key. A tombstone has the number of `DELETE`.
export const NOTHING = 0;
export const VALUE = 1;

// Operations. A write and a delete have the number of the row that they leave.
export const WRITE = 1;
export const DELETE = 2;
export const READ = 3;

/** The world in which a run begins. `nodes` has the numbers of a node that are not 0, for each node. */
export function firstWorld(
  history: number,
  operation: number,
  nodes: readonly Readonly<Record<number, number>>[],
): World {
  const world = new Array<number>(HEAD + nodes.length * WIDTH).fill(0);
  world[HISTORY] = history;
  world[OPERATION] = operation;
  for (const [node, fields] of nodes.entries()) {
    for (const [field, value] of Object.entries(fields)) {
      world[placeOf(node) + Number(field)] = value;
    }
  }
  return world;
}

export function placeOf(node: number): number {
  return HEAD + node * WIDTH;
}

export function nodesIn(world: World): number {
  return (world.length - HEAD) / WIDTH;
}

/** Each world has a different key. */
export function keyOf(world: World): string {
  return String.fromCharCode(...world);
}

// A set of nodes is a number: bit i stands for node i.

export function has(set: number, node: number): boolean {
  return ((set >> node) & 1) === 1;
}

export function plus(set: number, node: number): number {
  return set | (1 << node);
}

export function countOf(set: number): number {
  let count = 0;
  for (let rest = set; rest !== 0; rest &= rest - 1) count++;
  return count;
}

/** Returns the same world with the names of two nodes exchanged. */
export function exchanged(world: World, a: number, b: number): World {
  const other = [...world];
  for (let i = 0; i < WIDTH; i++) {
    other[placeOf(a) + i] = world[placeOf(b) + i]!;
    other[placeOf(b) + i] = world[placeOf(a) + i]!;
  }
  const exchangeIn = (at: number): void => {
    const set = other[at]!;
    if (has(set, a) !== has(set, b)) other[at] = set ^ ((1 << a) | (1 << b));
  };
  exchangeIn(ANSWERS);
  for (let node = 0; node < nodesIn(world); node++) {
    exchangeIn(placeOf(node) + SCANNED);
    exchangeIn(placeOf(node) + READ_FROM);
  }
  return other;
}
