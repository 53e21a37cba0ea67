/**
 * Returns a loaded module with those edits that are for it. The file on the disk stays as it is.
 *
 * @param {readonly { module: string, find: string, replace: string }[]} edits
 * @param {string} path
 * @param {{ source?: unknown }} loaded
 */
export function plant(edits, path, loaded) {
  const own = edits.filter(({ module }) => path.endsWith(module.replace("../", "/")));
  if (own.length === 0) return loaded;
  let text = String(loaded.source);
  for (const { module, find, replace } of own) {
    const parts = text.split(find);
    if (parts.length !== 2) throw new Error(`${module} has ${parts.length - 1} times: ${find}`);
    text = parts.join(replace);
  }
  return { ...loaded, source: text };
}
