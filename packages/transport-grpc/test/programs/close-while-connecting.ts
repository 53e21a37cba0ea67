// Closes a session and a client while they connect to an address that never answers. It must then end by itself.
import { setTimeout as sleep } from "node:timers/promises";
import { KvService } from "@coterie/wire";
import { GrpcDialer, kvClient } from "../../dist/client.js";

const address = process.argv[2]!;
const sockets = () =>
  process.getActiveResourcesInfo().filter((kind) => kind === "ConnectWrap").length;
const channel = new GrpcDialer(KvService.method.connect).dial(address, { frame() {}, closed() {} });
const client = kvClient(address, { timeoutMs: 600_000 });
const call = client.getTopology({});
await sleep(100);
const before = sockets();
channel.close("done");
client.close();
await call;
await sleep(100);
console.log(`${before} sockets, then ${sockets()}`);
