// A README is written for the repository, and links to files all over it. A user of a package has no repository. So a
// package carries the pages and examples that its README links to, and every link that remains leads to a packed file.
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { root } from "../workspace.ts";
import { manifestAt, writeManifest } from "./manifest.ts";

/** Code, which may look like a link, or a link or image with its text and target. */
export const CODE_OR_LINK =
  /^ *```.*?^ *```|`[^`\n]*`|!?\[((?:`[^`\n]*`|[^[\]`])*)\]\(([^)\s]+)\)/gms;

/** The sentence of a README that says how to install the package from a clone, with the names in its command. */
const INSTALL_FROM_CLONE =
  /(?:\[Install\]\([^)]*\)|To install)[^.`]*(?:`npm run pack -- ([^`]+)`[^.]*)?\./;

/** The targets of a page's links to other files, without their anchors. */
export function linkedFiles(text: string): string[] {
  return [...withInlineLinks(text).matchAll(CODE_OR_LINK)].flatMap(
    ([, , target]) => fileOf(target) ?? [],
  );
}

/** Turns each link of the form `[name]`, whose target stands in a line `[name]: target`, into `[name](target)`. */
export function withInlineLinks(text: string): string {
  const definition = /^\[([^\]]+)\]: (\S+)$\n?/gm;
  const targets = new Map([...text.matchAll(definition)].map(([, name, target]) => [name, target]));
  return text
    .replace(definition, "")
    .replace(/^ *```.*?^ *```|\[([^[\]]+)\](?!\()/gms, (whole, name: string | undefined) =>
      targets.has(name) ? `${whole}(${targets.get(name)})` : whole,
    );
}

function fileOf(target: string | undefined): string | undefined {
  return target === undefined || /^([a-z]+:|#)/.test(target) ? undefined : target.split("#")[0];
}

/**
 * Writes the README of the package at `source` into the unpacked tarball in `folder`, with the files that it links to
 * and the `further` ones. Files from outside the package go to `manual/`.
 */
export function carryPages(
  source: string,
  folder: string,
  { isForRegistry, further = [] }: { isForRegistry: boolean; further?: readonly string[] },
): void {
  const manifest = manifestAt(folder);
  const readme = join(source, "README.md");
  const written = readFileSync(readme, "utf8");
  const text = isForRegistry ? withInstallCommand(written, manifest.name) : written;
  const linked = linkedFiles(text).map((file) => join(source, file));
  const places = new Map(
    [readme, ...linked.filter(isPageOrExample), ...further].map((file) => {
      const inside = relative(source, file);
      return [file, inside.startsWith("..") ? join("manual", relative(root, file)) : inside];
    }),
  );
  /** A link to a source file leads to its compiled module, which has the same comments. */
  const placeOf = (file: string): string | undefined => {
    const compiled = relative(source, file).replace(/^src\/(.*)\.ts$/, "dist/$1.js");
    const isPacked = !compiled.startsWith("..") && isFile(join(folder, compiled));
    return places.get(file) ?? (isPacked ? compiled : undefined);
  };
  for (const [file, place] of places) {
    const content = file === readme ? text : readFileSync(file);
    const relinked = (
      whole: string,
      label: string | undefined,
      target: string | undefined,
    ): string => {
      const name = fileOf(target);
      if (name === undefined) return whole;
      const packed = placeOf(join(dirname(file), name));
      if (packed === undefined) return label!;
      return `${whole.slice(0, -target!.length - 1)}${relative(dirname(place), packed)}${target!.slice(name.length)})`;
    };
    mkdirSync(dirname(join(folder, place)), { recursive: true });
    writeFileSync(
      join(folder, place),
      file.endsWith(".md")
        ? withInlineLinks(String(content)).replace(CODE_OR_LINK, relinked)
        : content,
    );
  }
  const tops = [...places.values()].map((place) => place.split("/")[0]!);
  writeManifest(folder, { ...manifest, files: [...new Set([...manifest.files, ...tops])] });
}

/** The files that the package `coterie` carries, whether or not its README links to them. */
export function manualAndExamples(): string[] {
  const within = (folder: string): string[] =>
    readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
      const path = join(folder, entry.name);
      if (entry.isFile()) return /\.(md|png|svg|ts|py)$/.test(path) ? [path] : [];
      return entry.isDirectory() && !/^(node_modules|\.)/.test(entry.name) ? within(path) : [];
    });
  return [
    ...within(join(root, "docs")),
    ...within(join(root, "examples")),
    join(root, "CHANGELOG.md"),
  ];
}

/** The links in the pages of the unpacked tarball in `folder` that lead to no file of it. */
export function brokenLinks(folder: string): string[] {
  const files = readdirSync(folder, { recursive: true, encoding: "utf8" });
  return files
    .filter((page) => page.endsWith(".md"))
    .flatMap((page) =>
      linkedFiles(readFileSync(join(folder, page), "utf8"))
        .filter((target) => !files.includes(join(dirname(page), target)))
        .map((target) => `${page} links to ${target}, which is not packed`),
    );
}

function isPageOrExample(file: string): boolean {
  return isFile(file) && (file.endsWith(".md") || relative(root, file).startsWith("examples/"));
}

function isFile(path: string): boolean {
  return existsSync(path) && statSync(path).isFile();
}

/** Whoever reads a README in a registry installs from there. Without a sentence to replace, the command goes on top. */
function withInstallCommand(readme: string, name: string): string {
  const sentence = (names: string): string => `Install it with \`npm install ${names}\`.`;
  if (!INSTALL_FROM_CLONE.test(readme)) return readme.replace("\n\n", `\n\n${sentence(name)}\n\n`);
  return readme.replace(INSTALL_FROM_CLONE, (_, packed: string | undefined) =>
    sentence(packed?.replace(/\S+/g, "@coterie/$&") ?? name),
  );
}
