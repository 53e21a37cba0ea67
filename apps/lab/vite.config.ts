import { isBuiltin } from "node:module";
import { defineConfig, type Plugin } from "vite";

/** Browsers load no ES modules from a folder (`file://`), so the built page has one classic script. */
const classicScript: Plugin = {
  name: "classic-script",
  apply: "build",
  enforce: "post",
  transformIndexHtml: (html) =>
    html.replace('<script type="module" crossorigin', "<script defer").replace(" crossorigin", ""),
};

/** A browser has no `node:` modules. Vite alone would put an empty object in their place. */
const noNodeModules: Plugin = {
  name: "no-node-modules",
  enforce: "pre",
  resolveId(source, importer) {
    if (isBuiltin(source)) this.error(`${importer} imports ${source}, which browsers do not have`);
  },
};

/** The tag of `FileDescriptorProto.service`: field 6, with a length. */
const SERVICE_TAG = (6 << 3) | 2;

/** Removes the gRPC services from the encoded description of a file. The pages call nodes without gRPC. */
function withoutServices(file: string): string {
  let at = 0;
  const varint = (): number => {
    const byte = file.charCodeAt(at++);
    return byte < 128 ? byte : byte - 128 + 128 * varint();
  };
  let kept = "";
  while (at < file.length) {
    const start = at;
    const tag = varint();
    // Each field of a file is a number (wire type 0), or a length and that many bytes.
    const value = varint();
    if ((tag & 7) === 2) at += value;
    if (tag !== SERVICE_TAG) kept += file.slice(start, at);
  }
  return kept;
}

/**
 * Generated code has the descriptions of its messages in base64, which hardly compresses. As plain text they take half
 * of the bytes that a visitor loads for them.
 */
const plainDescriptors: Plugin = {
  name: "plain-descriptors",
  apply: "build",
  transform: (code, id) =>
    id.endsWith("_pb.js")
      ? code.replace(/fileDesc\("([^"]*)"/, (_, base64: string) => {
          return `fileDesc(btoa(${JSON.stringify(withoutServices(atob(base64)))})`;
        })
      : undefined,
};

/** TypeScript builds an enum in a call, which a bundler must keep. Marked as pure, an unused one is left out. */
const pureEnums: Plugin = {
  name: "pure-enums",
  apply: "build",
  transform: (code, id) =>
    id.endsWith("_pb.js")
      ? code.replace(
          /export var (\w+);\s*\(function \(\1\) \{([\s\S]*?)\}\)\(\1 \|\| \(\1 = \{\}\)\);/g,
          "export const $1 = /* @__PURE__ */ (($1) => {$2 return $1; })({});",
        )
      : undefined,
};

/** Parts of protobuf's own description that only compilers use. They do not affect how messages are encoded. */
const COMPILER_MESSAGES = [
  "SourceCodeInfo",
  "GeneratedCodeInfo",
  "UninterpretedOption",
  "FeatureSetDefaults",
  "ExtensionRangeOptions",
  "FileOptions",
  "EnumOptions",
  "EnumValueOptions",
  "OneofOptions",
  "ServiceOptions",
];

/** The options of a field that protobuf's library reads at run time, and the enum of `jstype`. */
const FIELD_OPTIONS = ["packed", "jstype", "deprecated", "features", "JSType"];

interface Described {
  readonly name: string;
  readonly field?: readonly Described[];
  readonly enumType?: readonly Described[];
}

function withoutCompilerParts(message: Described): Described {
  const { name, field = [], enumType = [] } = message;
  if (COMPILER_MESSAGES.includes(name)) return { name };
  if (name !== "FieldOptions") return message;
  const isRead = (part: Described): boolean => FIELD_OPTIONS.includes(part.name);
  return { name, field: field.filter(isRead), enumType: enumType.filter(isRead) };
}

/** Leaves out the fields of those messages. Their names stay, because messages are found by their position. */
const noCompilerMessages: Plugin = {
  name: "no-compiler-messages",
  apply: "build",
  transform: (code, id) =>
    id.endsWith("/google/protobuf/descriptor_pb.js")
      ? code.replace(/\bboot\((\{.*\})\)/, (_, json: string) => {
          const file = JSON.parse(json) as { messageType: Described[] };
          const messageType = file.messageType.map(withoutCompilerParts);
          return `boot(${JSON.stringify({ ...file, messageType })})`;
        })
      : undefined,
};

/** Pages use none of these services for operators. Each node makes these parts, so a bundler keeps them. */
const noUnusedServices: Plugin = {
  name: "no-unused-services",
  apply: "build",
  transform: (code, id) =>
    /\/(node-services|operator-service)\.js$/.test(id)
      ? code
          .replace(
            /new (ClusterBackup|Monitoring|SlowRequests|LogLevels|(Ring|Repair)Operations)\(/g,
            "void (",
          )
          .replace(/\b(explainKey|explainLinearizableKey|top)\((?=this)/g, "void (")
      : undefined,
};

/**
 * Each page is built for itself, because a classic script has one entry. The mode names it; "production" is the lab.
 */
const PAGES: Readonly<Record<string, string>> = { run: "run.html", console: "console.html" };

export default defineConfig(({ mode }) => {
  const name = mode in PAGES ? mode : "lab";
  return {
    base: "./",
    plugins: [
      noNodeModules,
      classicScript,
      plainDescriptors,
      pureEnums,
      noCompilerMessages,
      noUnusedServices,
    ],
    build: {
      outDir: "dist/page",
      emptyOutDir: name === "lab",
      modulePreload: false,
      cssCodeSplit: false,
      assetsInlineLimit: 0,
      reportCompressedSize: false,
      // The code of the node and of the simulator. A test bounds its compressed size.
      chunkSizeWarningLimit: 1_000,
      rolldownOptions: {
        input: PAGES[name] ?? "index.html",
        // These make the script smaller: a property that is read and not used is left out, and constants are inlined.
        treeshake: { propertyReadSideEffects: false },
        optimization: { inlineConst: { mode: "all", pass: 2 } },
        output: {
          format: "iife",
          postBanner: "// Includes a changed protobuf-es: see licenses.txt.",
          entryFileNames: `${name}.js`,
          assetFileNames: `${name}[extname]`,
        },
      },
    },
  };
});
