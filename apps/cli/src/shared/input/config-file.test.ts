import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { parseSettings, readConfigFile } from "./config-file.ts";

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "coterie-config-"));
});
afterEach(() => rmSync(directory, { recursive: true }));

function read(bytes: Uint8Array): unknown {
  const path = join(directory, "node.yaml");
  writeFileSync(path, bytes);
  return readConfigFile(path).content;
}

test("a name stays as it is written, a number is a number, and an empty setting is none", () => {
  expect(
    parseSettings(
      'id: 007\nzone:\npartitions: 0x400\ninit: true\nadvertise: ~\ndata: "a\\tb"\nowners: [1e3, {id: 12, weight: 3, zone: 1.0}]',
    ),
  ).toEqual({
    id: "007",
    zone: null,
    partitions: 1024,
    init: true,
    advertise: null,
    data: "a\tb",
    owners: ["1e3", { id: "12", weight: 3, zone: "1.0" }],
  });
});

test("lines may end as on any system", () => {
  const text = "# settings\nid: n1\ninit: true\n";
  for (const end of ["\n", "\r\n", "\r"]) {
    expect(parseSettings(text.replaceAll("\n", end))).toEqual({ id: "n1", init: true });
  }
});

test("a file is read as UTF-8 or UTF-16, and another encoding is refused by that name", () => {
  const text = "listen: 127.0.0.1:2310\r\ndata: Zoë\r\n";
  const settings = { listen: "127.0.0.1:2310", data: "Zoë" };
  expect(read(Buffer.from(text))).toEqual(settings);
  expect(read(Buffer.from(`\uFEFF${text}`))).toEqual(settings);
  expect(read(Buffer.from(`\uFEFF${text}`, "utf16le"))).toEqual(settings);
  expect(read(Buffer.from(`\uFEFF${text}`, "utf16le").swap16())).toEqual(settings);
  expect(() => read(Buffer.from("id: n1", "utf16le"))).toThrow("it is not UTF-8 text");
  expect(() => read(Buffer.from(text, "latin1"))).toThrow("it is not UTF-8 text");
});
