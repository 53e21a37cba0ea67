// Keyv on Coterie: two caches in one bucket, each with its own namespace.
import { connect } from "@coterie/client";
import { KeyvCoterie } from "@coterie/keyv";
import Keyv from "keyv";

await using store = await connect();
const prices = new Keyv({ store: new KeyvCoterie(store), namespace: "prices", ttl: 600_000 });
const stock = new Keyv({ store: new KeyvCoterie(store), namespace: "stock" });

await prices.set("tea", { cents: 350 });
await stock.set("tea", 12);
console.log("tea:", await prices.get("tea"), await stock.get("tea"));
await prices.clear();
console.log("without prices:", await prices.get("tea"), await stock.get("tea"));
