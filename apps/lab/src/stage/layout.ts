export interface Point {
  readonly x: number;
  readonly y: number;
}

/** Sizes in pixels. The stage is drawn in pixels, so that text is as large on a phone as on a desk. */
export interface Layout {
  readonly plate: { readonly width: number; readonly height: number };
  readonly nodes: ReadonlyMap<string, Point>;
  readonly clients: ReadonlyMap<string, Point>;
}

/** Below this width, everything is smaller. */
const PHONE = 560;
/** The part of the distance between two neighbours that a machine may fill. */
const ROOM = 0.5;
const NARROWEST = 44;

/** The part of a machine above its rows, with its name. */
const HEAD = 34;
/** The part of the stage's height that a machine may fill with the second rows of long texts. */
const HIGHEST = 0.25;

export function rowHeight(width: number): number {
  return width < PHONE ? 17 : 20;
}

/** Neighbours on the ring leave room for one another. */
export function plateWidth(width: number, nodes: number): number {
  const widest = width < PHONE ? 96 : 150;
  const roomForEach = ROOM * Math.sin(Math.PI / Math.max(2, nodes)) * Math.min(width, 660);
  return Math.round(Math.max(NARROWEST, Math.min(widest, roomForEach)));
}

/** How many rows a machine may have if long texts go on in a second one. */
export function rowsWithRoom(width: number, height: number): number {
  return Math.floor((HIGHEST * height - HEAD) / rowHeight(width));
}

/** Puts the nodes on their ring, and each client outside of the node that it asks. */
export function layOut(
  width: number,
  height: number,
  nodes: readonly string[],
  homes: ReadonlyMap<string, string>,
  rows: number,
): Layout {
  const isSmall = width < PHONE;
  const plate = {
    width: plateWidth(width, nodes.length),
    height: HEAD + rowHeight(width) * Math.max(1, rows),
  };
  const margin = isSmall ? 57 : 67;
  const radiusX = Math.min((width - plate.width) / 2 - 8, isSmall ? 190 : 330);
  const radiusY = (height - plate.height) / 2 - margin;
  const centre = { x: width / 2, y: height / 2 };
  const places = new Map<string, Point>();
  for (const [index, id] of nodes.entries()) {
    const angle = (2 * Math.PI * index) / nodes.length - Math.PI / 2;
    places.set(id, {
      x: Math.round(centre.x + radiusX * Math.cos(angle)),
      y: Math.round(centre.y + radiusY * Math.sin(angle)),
    });
  }
  const clients = new Map<string, Point>();
  const spacing = isSmall ? 130 : 180;
  for (const [client, home] of homes) {
    const at = places.get(home)!;
    const guests = [...homes].filter((each) => each[1] === home).map(([guest]) => guest);
    // Side by side above or below the middle of the machine, with room for what they say.
    const aside = (guests.indexOf(client) - (guests.length - 1) / 2) * spacing;
    const isAbove = at.y <= centre.y;
    const away = plate.height / 2 + (isSmall ? 30 : 40);
    clients.set(client, {
      x: Math.max(20, Math.min(width - 20, at.x + aside)),
      y: at.y + (isAbove ? -away : away),
    });
  }
  return { plate, nodes: places, clients };
}

/** The middle of a text that is to stand at `x`, moved so that the text stays on the stage. */
export function textMiddle(x: number, letters: number, width: number): number {
  const half = (letters * (width < PHONE ? 7.4 : 8.2)) / 2;
  return Math.max(Math.min(x, width - half), Math.min(half, width / 2));
}

export function between(from: Point, to: Point, part: number): Point {
  return { x: from.x + (to.x - from.x) * part, y: from.y + (to.y - from.y) * part };
}

/** How far a point is from the straight line between two others. */
export function distanceToLine(point: Point, a: Point, b: Point): number {
  const [x, y] = [b.x - a.x, b.y - a.y];
  const part = ((point.x - a.x) * x + (point.y - a.y) * y) / (x * x + y * y || 1);
  const nearest = between(a, b, Math.max(0, Math.min(1, part)));
  return Math.hypot(point.x - nearest.x, point.y - nearest.y);
}
