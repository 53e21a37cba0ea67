// The process of a user on one host: `program.ts ADDRESSES NAME INPUT` runs one of `programs.ts` with the defaults of
// the SDK, and prints its result as JSON.
import { connect } from "@coterie/client";
import { PROGRAMS } from "./programs.ts";

const [addresses, name, input] = process.argv.slice(2) as [string, keyof typeof PROGRAMS, string];
const store = await connect(addresses);
console.log(JSON.stringify(await PROGRAMS[name](store, JSON.parse(input))));
await store.close();
