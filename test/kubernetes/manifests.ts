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

/** The objects in a file of packaging/kubernetes. */
export function objectsIn(file: string) {
  const text = readFileSync(join(root, "packaging/kubernetes", file), "utf8");
  return parseAllDocuments(text).map((each) => each.toJS());
}

/** A container of a pod with this name. Its manifest is the one of this kind in a file of packaging/kubernetes. */
export function containerOf(file: string, kind: string, pod: string): Container {
  const { spec } = objectsIn(file).find((each) => each.kind === kind);
  const { template } = spec.jobTemplate?.spec ?? spec;
  const { args, env } = template.spec.containers[0];
  return { args, variables: { ...imageVariables(), ...valuesOf(env, pod) } };
}

/** The node of a pod in packaging/kubernetes-tls. */
export function nodeWithTls(pod: string): Container {
  const { args, variables } = containerOf("statefulset.yaml", "StatefulSet", pod);
  const text = readFileSync(join(root, "packaging/kubernetes-tls/node.yaml"), "utf8");
  const steps: { op: string; path: string; value: Variable }[] = parse(text);
  const { COTERIE_INSECURE: _, ...others } = variables;
  const replaced = steps.filter(({ op, path }) => op === "replace" && path.includes("/env/"));
  const own = replaced.map(({ value }) => [value.name, value.value?.replace("$(COTERIE_ID)", pod)]);
  return { args, variables: { ...others, ...Object.fromEntries(own) } };
}

/** The containers of compose.yaml, by the names of their services. */
export function composeContainers(): ReadonlyMap<string, Container> {
  const text = readFileSync(join(root, "compose.yaml"), "utf8");
  const services: Record<string, { environment: Record<string, string> }> = parse(text, {
    merge: true,
  }).services;
  return new Map(
    Object.entries(services).map(([name, { environment }]) => {
      return [name, { args: ["node"], variables: { ...imageVariables(), ...environment } }];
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

/** The variables as Kubernetes sets them. `$(NAME)` stands for a variable that was set before. */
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
    set[name] = text.replaceAll(/\$\((\w+)\)/g, (whole, known: string) => set[known] ?? whole);
  }
  return set;
}
