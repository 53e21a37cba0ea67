import { deepStrictEqual } from "node:assert";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse, parseAllDocuments } from "yaml";

const root = join(import.meta.dirname, "../..");

/** What a container runs: `coterie` with these arguments and variables. */
export interface Container {
  readonly args: readonly string[];
  readonly variables: Readonly<Record<string, string>>;
}

interface Variable {
  readonly name: string;
  readonly value?: string;
  readonly valueFrom?: { readonly fieldRef: { readonly fieldPath: string } };
}

interface ComposeService {
  readonly command?: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly ports?: readonly string[];
  readonly volumes?: readonly string[];
  readonly healthcheck: { readonly test: readonly string[] };
}

type Manifest = ReturnType<typeof objectsIn>[number];

/** The objects in a file of packaging/kubernetes. */
export function objectsIn(file: string) {
  const text = readFileSync(join(root, "packaging/kubernetes", file), "utf8");
  return parseAllDocuments(text).map((each) => each.toJS());
}

/** A container of a pod with this name. Its manifest is the one of this kind in a file of packaging/kubernetes. */
export function containerOf(file: string, kind: string, pod: string): Container {
  return containerIn(
    objectsIn(file).find((each) => each.kind === kind),
    pod,
  );
}

/** The container of a pod with this name, in the manifest that creates the pod. */
export function containerIn({ spec }: Manifest, pod: string): Container {
  const { template } = spec.jobTemplate?.spec ?? spec;
  const { args, env } = template.spec.containers[0];
  const own = valuesOf(env, pod);
  return {
    args: args.map((word: string) => expand(word, own)),
    variables: { ...imageVariables(), ...own },
  };
}

/** An object of packaging/kubernetes, with the patch file that packaging/kubernetes-tls has for it. */
export function withTls(manifest: Manifest): Manifest {
  const read = (file: string) =>
    parse(readFileSync(join(root, "packaging/kubernetes-tls", file), "utf8"));
  const { path: file } = read("kustomization.yaml").patches.find(
    ({ target }: Manifest) =>
      target.kind === manifest.kind && target.name === manifest.metadata.name,
  );
  const patched = structuredClone(manifest);
  for (const { op, path, value } of read(file)) {
    const steps: string[] = path.split("/").slice(1);
    const last = steps.pop()!;
    const parent = steps.reduce((object, step) => object[step], patched);
    if (op === "test") deepStrictEqual(parent[last], value);
    else if (last === "-") parent.push(value);
    else parent[last] = value;
  }
  return patched;
}

/** The node of a pod in packaging/kubernetes-tls. */
export function nodeWithTls(pod: string): Container {
  return containerIn(withTls(objectsIn("statefulset.yaml")[0]), pod);
}

/** The services of compose.yaml, by their names. */
export function composeServices(): Readonly<Record<string, ComposeService>> {
  return parse(readFileSync(join(root, "compose.yaml"), "utf8"), { merge: true }).services;
}

/** The containers of compose.yaml, by the names of their services. */
export function composeContainers(): ReadonlyMap<string, Container> {
  return new Map(
    Object.entries(composeServices()).map(([name, { command = ["node"], environment }]) => {
      return [name, { args: command, variables: { ...imageVariables(), ...environment } }];
    }),
  );
}

/** The variables that the image sets. */
export function imageVariables(): Record<string, string> {
  const dockerfile = readFileSync(join(root, "Dockerfile"), "utf8");
  return Object.fromEntries(
    [...dockerfile.matchAll(/\b(COTERIE_\w+)=(\S+)/g)].map(([, name, value]) => [name!, value!]),
  );
}

/** The variables as Kubernetes sets them. Each may use those that were set before. */
function valuesOf(variables: readonly Variable[], pod: string): Record<string, string> {
  const fields: Record<string, string> = {
    "metadata.name": pod,
    "metadata.namespace": "default",
    "metadata.labels['job-name']": pod,
  };
  const set: Record<string, string> = {};
  for (const { name, value = "", valueFrom } of variables) {
    const text = valueFrom === undefined ? value : fields[valueFrom.fieldRef.fieldPath];
    if (text === undefined) throw new Error(`${name} refers to a field that these tests lack`);
    set[name] = expand(text, set);
  }
  return set;
}

/** Replaces each `$(NAME)` with the value of that variable. */
function expand(text: string, variables: Readonly<Record<string, string>>): string {
  return text.replaceAll(/\$\((\w+)\)/g, (whole, name: string) => variables[name] ?? whole);
}
