import { programName, type Terminal } from "../output/terminal.ts";
import { visible } from "../output/visible.ts";
import { type ClusterOptions, DEFAULT_CLUSTER } from "./cluster-options.ts";

/**
 * A command line for the same cluster, ready to be pasted into a POSIX shell. `words` are the command and its
 * arguments, and `flags` its options. If no shell can pass one of them, the line is a comment that says so.
 */
export function commandToPaste(
  terminal: Pick<Terminal, "env">,
  words: readonly string[],
  options?: ClusterOptions,
  flags: readonly string[] = [],
): string {
  const elsewhere =
    options === undefined ||
    options.cluster === DEFAULT_CLUSTER ||
    options.cluster === terminal.env["COTERIE_CLUSTER"]
      ? []
      : ["--cluster", options.cluster];
  const certificate = [
    { name: "--tls-cert", file: options?.tlsCert, variable: "COTERIE_TLS_CERT" },
    { name: "--tls-key", file: options?.tlsKey, variable: "COTERIE_TLS_KEY" },
    { name: "--tls-ca", file: options?.tlsCa, variable: "COTERIE_TLS_CA" },
  ].flatMap(({ name, file, variable }) =>
    file === undefined || file === terminal.env[variable] ? [] : [name, file],
  );
  // An argument that begins with a dash would be taken for an option, and what stands behind `--` never is one.
  const dash = words.findIndex((word) => word.startsWith("-"));
  const [before, behind] =
    dash < 0 ? [words, []] : [words.slice(0, dash), ["--", ...words.slice(dash)]];
  const all = [...before, ...flags, ...elsewhere, ...certificate, ...behind];
  // A zero byte ends an argument, and shells drop it. The command would name another key.
  if (all.some((word) => word.includes("\0")))
    return "# a name has a zero byte, which no command line can hold: use the SDK or the HTTP gateway";
  return [programName(terminal), ...all.map(quote)].join(" ");
}

/**
 * One word for a POSIX shell. Control characters are written as escapes for `printf`, because old versions of dash read
 * `$'…'` as another word. Only a word that ends in a line feed needs that form: `$(…)` would drop its end.
 */
export function quote(word: string): string {
  if (visible(word) !== word) {
    const text = [...word].map(escaped).join("");
    return word.endsWith("\n") ? `$'${text}'` : `"$(printf '${text}')"`;
  }
  return /^[A-Za-z0-9_@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}

/** Also escapes what means something to `printf`, to the quotes around it, or to a shell's history. */
function escaped(character: string, at: number): string {
  const isSpecial = /['"\\%!]/.test(character) || (at === 0 && character === "-");
  if (visible(character) === character && !isSpecial) return character;
  return [...Buffer.from(character)]
    .map((byte) => `\\${byte.toString(8).padStart(3, "0")}`)
    .join("");
}
