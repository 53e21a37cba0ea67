// A bundle hides other people's libraries from package managers, and loses their notices. Two files beside it make up
// for that: licenses.txt, and a bill of materials in the format CycloneDX for scanners of vulnerabilities.
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, relative, resolve } from "node:path";

const root = join(import.meta.dirname, "../..");

/** No bundler sees this library, because packages/core/generate.mjs has copied it into our own code. */
const EMBEDDED = "node_modules/xxhash-wasm/package.json";

/**
 * @param {string} output The folder of the bundle.
 * @param {string[]} inputs The files that it was made of.
 */
export function describeLibraries(output, inputs) {
  const files = [...inputs, EMBEDDED].map((file) => relative(root, resolve(root, file))).sort();
  const folders = [...new Set(files.map(libraryOf))].filter((folder) => folder !== undefined);
  const libraries = folders.map((folder) => {
    const { name, version, license } = JSON.parse(read(folder, "package.json"));
    const notices = [
      `${name} ${version} (${license})`,
      ...licenseTexts(folder, license),
      ...new Set(files.filter((file) => libraryOf(file) === folder).flatMap(copyrightComments)),
    ];
    const purl = `pkg:npm/${name.replace("@", "%40")}@${version}`;
    const component = { type: "library", name, version, purl, licenses: [{ expression: license }] };
    return { text: notices.join("\n\n"), component };
  });
  const texts = libraries.map(({ text }) => text);
  writeFileSync(join(output, "licenses.txt"), texts.join(`\n${"-".repeat(80)}\n\n`));
  const components = libraries.map(({ component }) => component);
  const bill = { bomFormat: "CycloneDX", specVersion: "1.5", version: 1, components };
  writeFileSync(join(output, "sbom.cdx.json"), JSON.stringify(bill, undefined, 2));
}

/** @param {string} file */
function libraryOf(file) {
  return /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(file)?.[0];
}

/** @param {string} folder @param {string} license */
function licenseTexts(folder, license) {
  const names = readdirSync(join(root, folder)).filter((name) =>
    /^(licen[cs]e|notice|copyright)/i.test(name),
  );
  if (names.length > 0) return names.map((name) => read(folder, name));
  // This text names no owner, so it is the same for everybody.
  if (license.includes("Apache-2.0")) return [read("LICENSE")];
  // Some libraries have their notice only in the README.
  const readme = readdirSync(join(root, folder)).find((name) => /^readme/i.test(name));
  const notice = readme && /^#+ Licen[cs]e\s+([^#]+)/im.exec(read(folder, readme))?.[1];
  if (notice) return [notice];
  throw new Error(`${folder} has no license file, so it cannot be bundled`);
}

/** A file may have another owner and license than its library, as varint.js of protobuf-es has. @param {string} file */
function copyrightComments(file) {
  const comments = read(file).match(/^\/\*[\s\S]*?\*\/|(?:^\/\/.*\r?\n)+/gm) ?? [];
  return comments.filter((comment) => /copyright|\(c\) \d/i.test(comment));
}

/** @param {string[]} path */
function read(...path) {
  return readFileSync(join(root, ...path), "utf8");
}
