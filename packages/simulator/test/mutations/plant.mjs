/**
 * Returns the text of a built module with those edits that are for it. The file on the disk stays as it is.
 *
 * @param {readonly { module: string, find: string, replace: string }[]} edits
 * @param {string} path
 * @param {string} source
 * @returns {string}
 */
export function plant(edits, path, source) {
  let text = source;
  for (const { module, find, replace } of edits) {
    if (!path.endsWith(module)) continue;
    const parts = text.split(find);
    if (parts.length !== 2) throw new Error(`${module} has ${parts.length - 1} times: ${find}`);
    text = parts.join(replace);
  }
  return text;
}
