// Upgrades a store, and then commits and moves rows until it is killed. Prints the number of each durable commit.
// `node upgrading-process.ts <file> <first commit>`
import { writeSync } from "node:fs";
import { SqliteStore } from "@coterie/storage-sqlite";
import { commitNumber } from "./numbered-commits.ts";

const store = SqliteStore.open(process.argv[2]!);
for (let number = Number(process.argv[3]); ; number++) {
  commitNumber(store, number);
  writeSync(1, `${number}\n`);
  store.upgradeLayout();
  if (number % 4 === 0) store.maintain();
}
