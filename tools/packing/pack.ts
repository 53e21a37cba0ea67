// `npm run pack` writes a tarball of `coterie` to packed/. `npm run pack -- NAME…` writes those of workspace packages.
// Both print the command that installs them somewhere else.
import { join } from "node:path";
import { publishablePackages, root, withNeeds } from "../workspace.ts";
import { SELF_CONTAINED } from "./self-contained.ts";
import { packCoterie, packTarball } from "./tarballs.ts";

const packages = publishablePackages();
const destination = join(root, "packed");
const asked = process.argv.slice(2);
const hasCoterie = asked.length === 0 || asked.includes("coterie");
const names = [...new Set(asked.filter((name) => name !== "coterie").map(fullNameOf))];
const needed = names.flatMap((name) => withNeeds(packages, name));
// If the named packages need the same one, each gets a tarball of its own, so that a program loads it only once.
const isAnyShared = new Set(needed).size < needed.length;

const paths: string[] = [];
const separate = new Set(needed);
for (const name of isAnyShared ? [] : names) {
  const named = packages.get(name)!;
  if (!SELF_CONTAINED.includes(named.short)) continue;
  paths.push((await packTarball(named, destination, "self-contained")).path);
  for (const inside of withNeeds(packages, name)) separate.delete(inside);
}
for (const each of separate) paths.push((await packTarball(each, destination, "separate")).path);
if (hasCoterie) paths.push(packCoterie(destination));
console.log(`npm install ${paths.map(quoted).join(" ")}`);

/** Ends the program if there is no such package. */
function fullNameOf(given: string): string {
  const name = given.startsWith("@coterie/") ? given : `@coterie/${given}`;
  if (packages.has(name)) return name;
  const known = [...packages.values()].map(({ short }) => short).join(", ");
  console.error(`there is no package "${given}"`);
  console.error(`usage: npm run pack [-- NAME…], with coterie (the default) or any of ${known}`);
  process.exit(2);
}

/** Quotes a path for a shell, because the path of a checkout may have spaces. */
function quoted(path: string): string {
  return /^[\w/.@+-]+$/.test(path) ? path : `'${path.replaceAll("'", "'\\''")}'`;
}
