/** The advice of nodes and of the SDK names commands and functions. These are the same steps over HTTP. */
const STEPS: readonly (readonly [RegExp, string])[] = [
  [/run "coterie feed enable ([^"]+)"( or call enableFeed\(\))?/, "send PUT /v1/buckets/$1/feed"],
  [
    /run "coterie bucket create ([^" ]+)", with the --mode/,
    "send PUT /v1/buckets/$1?mode=MODE, with the mode",
  ],
  [/"coterie bucket create ([^" ]+) --mode (\w+)"/, "PUT /v1/buckets/$1?mode=$2"],
  [/`coterie bucket create`/, "PUT /v1/buckets/NAME?mode=MODE"],
  [
    /declare it where .* "coterie index add"/,
    "add it with PUT /v1/buckets/BUCKET/indexes/NAME?fields=FIELDS",
  ],
  [/\. "coterie bucket show [^"]+" shows the progress/, ""],
  [/"coterie bucket list"/, "GET /v1/buckets"],
  [/begin again with an empty one$/, "begin again with Coterie-Bookmark: new"],
  [/Send the bytes that a get or put .*/, "Read the key, and send its Coterie-Context unchanged."],
  [/^(definition\.)?(ttl|keep)Ms is (\d+)/, "$2 is $3ms"],
  [/^definition\./, ""],
  [/^keepMs is/, "keep is"],
];

export function forHttp(message: string): string {
  return STEPS.reduce((text, [step, instead]) => text.replace(step, instead), message);
}
