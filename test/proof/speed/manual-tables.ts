// The tables of docs/performance.md: which lines of the proof they show, and under which names.
import { textTable } from "../report/text-table.ts";
import { figure, type Line, middle } from "./table.ts";

/** The name of a row in the manual, and the title of its line. */
type Rows = Readonly<Record<string, string>>;

const CROWDS: Rows = {
  "puts a second, from 64 clients": "put, 64 clients with one call each: requests/s",
  "gets a second, from 64 clients": "get, 64 clients with one call each: requests/s",
  "linearizable puts a second, from 64 clients":
    "linearizable put, 64 clients with one call each: requests/s",
  "median ms of a put, at 100 a second": "put, 100 a second from 8 clients: median ms",
  "median ms of a linearizable put, at 100 a second":
    "linearizable put, 100 a second from 8 clients: median ms",
  "speed in the first 3 s after a start (1 is full speed)":
    "put, one client, the first 3 s after a start: share of the warm rate",
};

const ONE_CLIENT: Rows = {
  puts: "put, 100 B: requests/s",
  gets: "get, 100 B: requests/s",
  "puts, one at a time": "put, 100 B, one in flight: requests/s",
  "puts of 100 KiB": "put, 100 KiB: requests/s",
  "puts of 1 MiB": "put, 1 MiB, `lww`: requests/s",
  "compare-and-sets": "compare-and-set, 100 B: requests/s",
  "transactions of three keys": "transaction of three keys: requests/s",
  "range reads of 50 keys": "page of 50: requests/s",
  "puts over HTTP": "put over HTTP, 100 B: requests/s",
  "gets over HTTP": "get over HTTP, 100 B: requests/s",
};

const FAULTS: Rows = {
  "frozen: put": "frozen, lww put",
  "frozen: get": "frozen, lww get",
  "frozen: linearizable put": "frozen, linearizable put",
  "limping: put": "limping, lww put",
  "limping: linearizable put": "limping, linearizable put",
  "killed: put": "killed, lww put",
  "killed: get": "killed, lww get",
  "killed: linearizable put": "killed, linearizable put",
  "stalled disk: put": "stalled disk, lww put",
  "rolling restart: put": "rolling restart, lww put",
};

const PLANNING: Rows = {
  "CPU µs of a put": "put, 100 B: CPU µs",
  "CPU µs of a get": "get, 100 B: CPU µs",
  "CPU µs of a get among ten million keys": "get, 10,000,000 keys: CPU µs",
  "CPU µs of a put on nine nodes": "put, nine nodes in cells: CPU µs",
  "CPU µs of a put on ten nodes": "put, ten nodes, one cell of one: CPU µs",
  "MiB of a node's memory under small puts": "put, 100 B: MiB of a node",
  "MiB of a node's memory under puts of 1 MiB": "put, 1 MiB, `lww`: MiB of a node",
  "MiB of a node's memory with ten million keys": "get, 10,000,000 keys: MiB of a node",
  "gets a second from an imitated network disk": "get on an imitated network disk: requests/s",
  "puts a second to an imitated network disk": "put on an imitated network disk: requests/s",
  "keys a second that refill an empty disk": "recovery: rows/s",
  "keys a second that move to a new node": "join: rows/s",
  "keys a second that a new index takes in": "building an index: keys/s",
  "puts a second with an index on the changed field":
    "put that changes the indexed field: requests/s",
  "puts a second beside a continuous backup": "put beside a continuous backup: requests/s",
  "transfers a second among 10 accounts, from 16 clients":
    "16 clients transfer among 10 accounts: requests/s",
};

/** What a row is compared with, by the name that its line has for that. */
const BASELINES: Readonly<Record<string, string>> = {
  "100,000 keys": "among 100,000 keys",
  "three clusters": "on three clusters of three",
  "nine in cells": "on nine nodes",
  "no delay": "without the disk's delay",
  without: "without it",
};

const STORES = ["etcd", "Garage", "Redis"];

/** The tables by the name of their section. Each shows those of its rows that were measured. */
export const MANUAL_TABLES = {
  crowds: (lines: readonly Line[]): string => storeTable("", CROWDS, lines),
  main: (lines: readonly Line[]): string => storeTable("calls a second", ONE_CLIENT, lines),
  faults: (lines: readonly Line[]): string =>
    textTable(
      ["ms", "Coterie: p99", "Coterie: slowest", "etcd: p99", "etcd: slowest"],
      Object.entries(FAULTS).flatMap(([name, title]) => {
        const pair = lines.filter((line) => line.title.startsWith(`${title}:`)).slice(0, 2);
        const etcd = pair.map((line) => ofStore("etcd", [line]));
        return pair.length === 2 ? [[name, ...pair.map(own), ...etcd]] : [];
      }),
    ),
  speed: (lines: readonly Line[]): string =>
    textTable(
      ["", "Coterie", "in the same turns"],
      measured(PLANNING, lines).map(([name, [line]]) => {
        const { against } = line!;
        const baseline = against && BASELINES[against.name];
        return [
          name,
          own(line!),
          baseline ? `${figure(middle(against.builds[0]))} ${baseline}` : "",
        ];
      }),
    ),
};

/** The lines for which the manual has a row, each under the name of that row. */
export function asInManual(lines: readonly Line[]): Line[] {
  const rows = [CROWDS, ONE_CLIENT, FAULTS, PLANNING].flatMap((each) => Object.entries(each));
  return lines.flatMap((line) =>
    rows
      .filter(([, shown]) => line.title === shown || line.title.startsWith(`${shown}:`))
      .map(([title]) => ({ ...line, title })),
  );
}

function storeTable(unit: string, rows: Rows, lines: readonly Line[]): string {
  const shown = measured(rows, lines);
  const stores = STORES.filter((store) => shown.some(([, same]) => ofStore(store, same) !== ""));
  return textTable(
    [unit, "Coterie", ...stores],
    shown.map(([name, same]) => [
      name,
      own(same[0]!),
      ...stores.map((store) => ofStore(store, same)),
    ]),
  );
}

/** A figure has one line for each thing that it is compared with. */
function measured(rows: Rows, lines: readonly Line[]): [name: string, same: Line[]][] {
  return Object.entries(rows)
    .map(([name, title]): [string, Line[]] => [name, lines.filter((line) => line.title === title)])
    .filter(([, same]) => same.length > 0);
}

function own({ builds }: Line): string {
  return figure(middle(builds[0]));
}

/** A comparison can be named after a part of the store, such as "etcd's JSON gateway". */
function ofStore(store: string, same: readonly Line[]): string {
  const against = same.find((line) => line.against?.name.startsWith(store))?.against;
  return against ? figure(middle(against.builds[0])) : "";
}
