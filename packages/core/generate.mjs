// Writes the WebAssembly module of xxhash-wasm into a source file. The library itself compiles it asynchronously, so
// that whoever imports it has to wait; from bytes that are at hand it can be compiled at once.
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

const library = dirname(dirname(fileURLToPath(import.meta.resolve("xxhash-wasm"))));
const bytes = readFileSync(join(library, "workerd/xxhash.wasm"));
// Bundlers keep a comment that begins with "!", so the notice also reaches the bundles of users.
const notice = `/*! xxhash-wasm\n\n${readFileSync(join(library, "LICENSE.md"), "utf8")}*/`;
const folder = join(import.meta.dirname, "src/gen");
mkdirSync(folder, { recursive: true });
writeFileSync(
  join(folder, "xxhash-module.ts"),
  `${notice}
/** The WebAssembly module of xxhash-wasm, as hexadecimal digits. */
export const XXHASH_MODULE =
  "${bytes.toString("hex")}";
`,
);
