import { bytesEqual, encodeUtf8 } from "@coterie/core";
import { parseRowKey } from "@coterie/shard-engine";
import { BackupError, type KeyChoice } from "../model/backup-error.ts";
import type { OnNote } from "../model/note.ts";
import type { Codecs } from "../ports/machine.ts";
/** The keys of a bucket that an undo looks at. It remembers which of them it has met. */
export class ChosenKeys {
  readonly #bucket: string;
  readonly #choice: KeyChoice;
  readonly #codecs: Codecs;
  readonly #prefix: Uint8Array;
  readonly #group: Uint8Array | undefined;
  readonly #found = new Set<string>();
  #isAnyFound = false;

  constructor(bucket: string, choice: KeyChoice, codecs: Codecs) {
    this.#codecs = codecs;
    this.#bucket = bucket;
    this.#choice = choice;
    this.#prefix = encodeUtf8(choice.prefix ?? "");
    this.#group = choice.group === undefined ? undefined : encodeUtf8(choice.group);
  }

  has(rowKey: Uint8Array): boolean {
    const [prefix, group, { listed }] = [this.#prefix, this.#group, this.#choice];
    const { bucket, key, keyGroup } = parseRowKey(rowKey);
    if (bucket !== this.#bucket || !bytesEqual(key.subarray(0, prefix.length), prefix))
      return false;
    if (group && !(keyGroup && bytesEqual(keyGroup, group))) return false;
    if (listed !== undefined) {
      const { toText } = this.#codecs;
      const text = keyGroup && !group ? `${toText(keyGroup)}\t${toText(key)}` : toText(key);
      if (!listed.has(text)) return false;
      this.#found.add(text);
    }
    this.#isAnyFound = true;
    return true;
  }

  /** Call it after all rows were tested. Throws `BackupError` if the choice has left no key. */
  checkFound(onNote: OnNote): void {
    const [bucket, choice] = [this.#bucket, this.#choice];
    const isLimited =
      choice.listed !== undefined || this.#group !== undefined || this.#prefix.length > 0;
    if (isLimited && !this.#isAnyFound)
      throw new BackupError({ type: "noKeyChosen", bucket, choice });
    const missing = [...(choice.listed ?? [])].filter((key) => !this.#found.has(key));
    if (missing.length > 0)
      onNote({ type: "keysNotFound", bucket, count: missing.length, example: missing[0]! });
  }
}
