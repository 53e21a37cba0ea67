// Module hooks that plant a bug in the built modules as this process loads them.
import { plant } from "./plant.mjs";

let edits = [];

export function initialize(data) {
  edits = data;
}

export async function load(url, context, next) {
  const loaded = await next(url, context);
  if (!edits.some(({ module }) => url.endsWith(module))) return loaded;
  return { ...loaded, source: plant(edits, url, String(loaded.source)) };
}
