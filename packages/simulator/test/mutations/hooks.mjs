// Module hooks that plant a bug in the built modules as this process loads them.
import { plant } from "./plant.mjs";

let edits = [];

export function initialize(data) {
  edits = data;
}

export async function load(url, context, next) {
  return plant(edits, url, await next(url, context));
}
