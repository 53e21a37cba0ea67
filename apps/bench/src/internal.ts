// For programs that make load. They need not load SQLite and the rest of the benchmark.
export { Latencies } from "./latencies.ts";
export { closedLoop, openLoop } from "./load/loops.ts";
export { Values } from "./load/values.ts";
export { cpuUsOf, listenersOf, rssBytesOf } from "./node-cpu.ts";
