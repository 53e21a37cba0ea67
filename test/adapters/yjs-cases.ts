import { once } from "node:events";
import { createRequire } from "node:module";
import { type AddressInfo, createConnection, createServer, type Socket } from "node:net";
import { pipeline } from "node:stream";
import { connect, type Store } from "@coterie/client";
import { CoterieProvider } from "@coterie/yjs";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { applyUpdate, createDocFromSnapshot, Doc, snapshot } from "yjs";
import { eventually, PATIENCE_MS } from "../support/eventually.ts";

function openEditor(store: Store, name: string, doc = new Doc(), bucket = "yjs") {
  const errors: Error[] = [];
  const provider = new CoterieProvider(store, name, doc, {
    bucket,
    onError: (error) => errors.push(error),
  });
  onTestFinished(() => doc.destroy());
  return { doc, text: doc.getText(), provider, errors };
}

/** A store whose connection to one node can be cut. */
async function connectByCable(address: string) {
  const sockets: Socket[] = [];
  let isPlugged = true;
  const server = createServer((socket) => {
    if (!isPlugged) return void socket.destroy();
    sockets.push(socket);
    pipeline(
      socket,
      createConnection(Number(address.split(":")[1]), "127.0.0.1"),
      socket,
      () => {},
    );
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const store = await connect(`127.0.0.1:${(server.address() as AddressInfo).port}`, {
    discover: false,
    failFast: true,
    connectTimeoutMs: PATIENCE_MS,
  });
  onTestFinished(() => {
    store.close();
    server.close();
  });
  function plug(plugged: boolean): void {
    isPlugged = plugged;
    for (const socket of sockets.splice(0)) socket.destroy();
  }
  return { store, plug };
}

/** Two updates, of which the second needs the first. Together they are the text "ab". */
function dependentUpdates(): [Uint8Array, Uint8Array] {
  const doc = new Doc();
  const updates: Uint8Array[] = [];
  doc.on("update", (update) => updates.push(update));
  doc.getText().insert(0, "a");
  doc.getText().insert(1, "b");
  return [updates[0]!, updates[1]!];
}

function docWith(text: string): Doc {
  const doc = new Doc();
  doc.getText().insert(0, text);
  return doc;
}

export function yjsCases(shared: () => [Store, Store, string]): void {
  let store: Store;
  let otherStore: Store;
  let address: string;
  beforeAll(() => {
    [store, otherStore, address] = shared();
  });

  const append = (name: string, update: Uint8Array) =>
    store.bucket("yjs", { encoding: "bytes" }).put(name, update, "unseen");
  const siblingsOf = async (name: string) => (await store.rawBucket("yjs").get(name)).siblings;
  const sorted = (text: string) => [...text].sort().join("");

  async function storedText(name: string): Promise<string> {
    const { provider, text } = openEditor(otherStore, name);
    await provider.sync();
    await provider.close();
    return text.toString();
  }

  test("an editor that has lost its connection catches up by itself, in both directions", async () => {
    const cable = await connectByCable(address);
    const [ada, bob] = [openEditor(store, "cut"), openEditor(cable.store, "cut")];
    ada.text.insert(0, "buy tea");
    await eventually(() => expect(`${bob.text}`).toBe("buy tea"));
    cable.plug(false);
    ada.text.insert(4, "green ");
    bob.text.delete(0, 4);
    await ada.provider.sync();
    await expect(bob.provider.sync()).rejects.toMatchObject({ retryable: true });
    await eventually(() => expect(bob.errors.length).toBeGreaterThan(2));
    expect([`${ada.text}`, `${bob.text}`]).toEqual(["buy green tea", "tea"]);
    cable.plug(true);
    await eventually(() =>
      expect([`${ada.text}`, `${bob.text}`]).toEqual(["green tea", "green tea"]),
    );
  });

  test("storage does not grow with the number of saves", async () => {
    const { text, provider } = openEditor(store, "rewritten");
    for (let save = 0; save < 50; save++) {
      text.delete(0, text.length);
      text.insert(0, `${save}`.padEnd(1_000));
      await provider.sync();
    }
    const siblings = await siblingsOf("rewritten");
    expect(siblings.reduce((sum, { bytes }) => sum + bytes.length, 0)).toBeLessThan(18_000);
    expect((await storedText("rewritten")).trim()).toBe("49");
  });

  // The first save of a document that has content is a compaction. The large ones do not fit into a key together.
  test.each([1, 800_000])(
    "editors that compact %i characters at once lose no update",
    async (length) => {
      const name = `compacted-${length}`;
      await openEditor(store, name, docWith(" ".repeat(length))).provider.close();
      const editors = [..."abcd"].map((text, i) =>
        openEditor(i % 2 ? store : otherStore, name, docWith(text)),
      );
      await Promise.all(editors.map(({ provider }) => provider.close()));
      const text = await storedText(name);
      expect([text.length, sorted(text.replaceAll(" ", ""))]).toEqual([length + 4, "abcd"]);
    },
  );

  test("a compaction keeps an update that waits for an earlier one", async () => {
    const [first, second] = dependentUpdates();
    await append("gap", second);
    await openEditor(store, "gap", docWith("c")).provider.close();
    await append("gap", first);
    expect(sorted(await storedText("gap"))).toBe("abc");
  });

  test("an update that another provider brings before the document is loaded is saved", async () => {
    const [first, second] = dependentUpdates();
    await append("early", first);
    const { doc, provider } = openEditor(store, "early");
    applyUpdate(doc, second);
    await provider.sync();
    expect(await storedText("early")).toBe("ab");
  });

  test("a document above 1 MiB is refused until it is smaller again", async () => {
    const { text, provider, errors } = openEditor(store, "large", docWith("a"));
    await provider.sync();
    text.insert(1, "b".repeat(2 ** 20));
    await eventually(() => expect(errors).toMatchObject([{ code: "INVALID" }]));
    await expect(provider.sync()).rejects.toThrow(/bytes|MiB/);
    expect(await storedText("large")).toBe("a");
    text.delete(2, 2 ** 20 - 1);
    await provider.close();
    expect(await storedText("large")).toBe("ab");
  });

  test("a value that is no document is reported, and stays", async () => {
    await append("foreign", Buffer.from("hello"));
    const { provider } = openEditor(store, "foreign", docWith("a"));
    await expect(provider.sync()).rejects.toThrow('"foreign" is no Yjs document');
    expect(Buffer.from((await siblingsOf("foreign"))[0]!.bytes).toString()).toBe("hello");
  });

  test("a destroyed document saves its last change", async () => {
    const { doc, text } = openEditor(store, "destroyed");
    text.insert(0, "last");
    doc.destroy();
    await eventually(async () => expect(await storedText("destroyed")).toBe("last"));
  });

  test.each(["observer", "listener"])(
    "changes go both ways after one %s and onError have thrown",
    async (kind) => {
      const ada = openEditor(store, kind);
      const doc = new Doc();
      onTestFinished(() => doc.destroy());
      const errors: string[] = [];
      const fail = (): void => {
        if (errors.length === 0) throw new Error("a socket is closed");
      };
      if (kind === "observer") doc.getText().observe(fail);
      else doc.on("update", fail);
      const onError = (error: Error): never => {
        errors.push(error.message);
        throw error;
      };
      await new CoterieProvider(otherStore, kind, doc, { onError }).sync();
      ada.text.insert(0, "a");
      await eventually(() => expect(errors).toEqual(["a socket is closed"]));
      ada.text.insert(1, "b");
      await eventually(() => expect(`${doc.getText()}`).toBe("ab"));
      doc.getText().insert(2, "c");
      await eventually(() => expect(`${ada.text}`).toBe("abc"));
    },
  );

  test("own changes are saved after a listener has thrown", async () => {
    const { doc, text, provider } = openEditor(store, "stuck");
    doc.once("update", () => expect.fail("a socket is closed"));
    expect(() => text.insert(0, "a")).toThrow("a socket is closed");
    await provider.sync();
    text.insert(1, "b");
    await provider.close();
    expect(await storedText("stuck")).toBe("ab");
  });

  test("no part of a document expires before its last save", async () => {
    const { text, provider } = openEditor(store, "note", docWith("a"), "drafts");
    await provider.sync();
    await otherStore.alterBucket("drafts", { ttlMs: 3_600_000 });
    for (const stored of ["ab", "abb"]) {
      text.insert(text.length, "b");
      await provider.sync();
      const { siblings } = await store.rawBucket("drafts").get("note");
      expect(siblings).toMatchObject([{ expiresAtMs: expect.any(Number) }]);
      const doc = new Doc();
      applyUpdate(doc, siblings[0]!.bytes);
      expect(`${doc.getText()}`).toBe(stored);
    }
  });

  test("a save stores the earlier changes again if the key has lost them", async () => {
    const { text, provider } = openEditor(store, "lost", docWith("a"));
    await provider.sync();
    await store.bucket("yjs", { encoding: "bytes" }).update("lost", () => undefined);
    await openEditor(otherStore, "lost", docWith("c")).provider.close();
    text.insert(text.length, "b");
    await provider.close();
    expect(sorted(await storedText("lost"))).toBe("abc");
  });

  test("the history of a Doc without gc outlasts compactions by other editors", async () => {
    const keeper = openEditor(store, "history", new Doc({ gc: false }));
    keeper.text.insert(0, "old");
    const before = snapshot(keeper.doc);
    keeper.text.delete(0, 3);
    await keeper.provider.close();
    for (const text of "ab") await openEditor(store, "history", docWith(text)).provider.close();
    const { doc, provider, text } = openEditor(store, "history", new Doc({ gc: false }));
    await provider.sync();
    expect([`${createDocFromSnapshot(doc, before).getText()}`, sorted(`${text}`)]).toEqual([
      "old",
      "ab",
    ]);
  });

  test("the Doc hears that it is loaded", async () => {
    await openEditor(store, "loaded", docWith("a")).provider.close();
    const { doc, text } = openEditor(store, "loaded");
    await Promise.all([doc.whenLoaded, doc.whenSynced]);
    expect(`${text}`).toBe("a");
  });

  test("a Doc of another copy of Yjs is refused", () => {
    const other = createRequire(import.meta.url)("yjs");
    expect(() => openEditor(store, "copy", new other.Doc())).toThrow("another copy of Yjs");
  });
}
