import { gzipSync } from "node:zlib";
import * as fc from "fast-check";
import { describe, expect, test, vi } from "vitest";
import type { Line } from "../shared/input/read-lines.ts";
import { type RecordOptions, readRecords } from "./read-records.ts";

const START = { offset: 0, number: 1 };
const BY_ID: RecordOptions = { format: undefined, encoding: undefined, keyFields: ["id"] };

async function* inPieces(bytes: Uint8Array, size: number): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
}

/** Reads a file. Returns the texts of its records, and what is wrong with the others. */
async function read(
  content: string | Uint8Array,
  options: Partial<RecordOptions> = {},
  pieces = 7,
  start = START,
) {
  const bytes = typeof content === "string" ? Buffer.from(content) : content;
  const said: string[] = [];
  const all = { ...BY_ID, say: (sentence: string) => said.push(sentence), ...options };
  const { format, lines } = await readRecords(inPieces(bytes, pieces), start, all);
  const texts: string[] = [];
  for await (const { number, beginLine = number, text, fault } of lines) {
    texts.push(text ?? `${beginLine}: ${fault}`);
  }
  return { format, remark: said.join(". "), texts: texts.filter((text) => text !== "") };
}

test("a surplus bracket between JSON objects ends the reading, and is reported", async () => {
  const nested = '{"id":1,"a":{"b":\n[1]}}';
  const { texts } = await read(`${nested}\n}\n${nested}\n${nested}`, { format: "json" });
  expect(texts).toEqual([nested, '3: it is not JSON (Unexpected "}")']);
});

const PEOPLE = ['{"id":"007","name":"Zoë"}', '{"id":"8","name":"Ben, Ada"}'];
const CSV = 'id,name\n007,Zoë\n8,"Ben, Ada"\n';

describe("the same records are read", () => {
  test.each<[string, string | Uint8Array]>([
    ["JSON lines", `${PEOPLE.join("\n")}\n`],
    ["JSON lines that end with CR alone", `${PEOPLE.join("\r")}\r`],
    ["a JSON array", `[\n${PEOPLE.join(",\n")}\n]\n`],
    ["a JSON array on one line", `[${PEOPLE.join(",")}]`],
    ["a comma-separated table", CSV],
    ["a table with semicolons, as many spreadsheets write it", 'id;name\n007;Zoë\n8;"Ben, Ada"\n'],
    ["a table with tabs", "id\tname\n007\tZoë\n8\tBen, Ada\n"],
    ["lines that end with CRLF", CSV.replaceAll("\n", "\r\n")],
    ["lines that end in different ways", CSV.replace("name\n", "name\r\n")],
    ["a table with a space behind each comma", 'id, name\n007, Zoë\n8, "Ben, Ada"\n'],
    ["a table with spaces around the keys", 'id,name\n 007,Zoë\n8 ,"Ben, Ada"\n'],
    ["a JSON array with a comma behind its last element", `[${PEOPLE.join(",")},\n]`],
    ["a row of spaces", CSV.replace("\n8", "\n  \n8")],
    ["a table with empty rows", `${CSV.replace("\n8", "\n\n,\n8")}\n,\n`],
    ["a byte-order mark", `\uFEFF${CSV}`],
    ["JSON lines with a byte-order mark", `\uFEFF${PEOPLE.join("\n")}`],
    ["UTF-16 with its mark", Buffer.from(`\uFEFF${CSV}`, "utf16le")],
    ["big-endian UTF-16", Buffer.from(`\uFEFF${CSV}`, "utf16le").swap16()],
    ["a title in brackets", `[People]\n${CSV}`],
    ["a gzipped file", gzipSync(CSV)],
    ["gzipped UTF-16", gzipSync(Buffer.from(`\uFEFF${CSV}`, "utf16le"))],
  ])("from %s", async (_, content) => {
    expect((await read(content)).texts).toEqual(PEOPLE);
  });
});

test("a title above the header is skipped and reported", async () => {
  const { texts, remark } = await read(`People 2026,\n,\n${CSV}`);
  expect(texts).toEqual(PEOPLE);
  expect(remark).toBe("the table begins in line 3; what stands above it is left out");
});

test("objects that were printed for people to read are records, too", async () => {
  const printed = PEOPLE.map((text) => JSON.stringify(JSON.parse(text), undefined, 2)).join("\n");
  const { format, texts } = await read(printed);
  expect(format).toBe("json");
  expect(texts.map((text) => JSON.stringify(JSON.parse(text)))).toEqual(PEOPLE);
});

test.each<[string, BufferEncoding, string]>([
  ["windows-1252", "latin1", CSV],
  ["utf-16le", "utf16le", CSV],
  ["utf-16le", "utf16le", CSV.replace("ë", "e")],
])(
  "%s is read when it is named, and refused with that advice when it is not",
  async (encoding, as, text) => {
    const bytes = Buffer.from(text, as);
    expect((await read(bytes, { encoding })).texts).toEqual((await read(text)).texts);
    await expect(read(bytes)).rejects.toThrow(/not UTF-8 text.*--encoding/);
  },
);

test("windows-1252 has its own characters, and a byte-order mark has priority over the option", async () => {
  const options = { encoding: "windows-1252" };
  const euro = Buffer.from("id\n\x80", "latin1");
  expect((await read(euro, options, 100)).texts).toEqual(['{"id":"€"}']);
  expect((await read(`\uFEFF${CSV}`, options, 1)).texts).toEqual(PEOPLE);
});

test.each([
  ["windows-949", "8c63bee7b2e1", "똠양꿍"],
  ["big5", "9def8862", "嘅Ê\u0304"],
])("%s has all characters of the Encoding Standard", async (encoding, hex, name) => {
  const file = Buffer.concat([Buffer.from("id,name\n1,"), Buffer.from(hex, "hex")]);
  expect((await read(file, { encoding }, 1)).texts).toEqual([JSON.stringify({ id: "1", name })]);
});

describe("a byte that is no text", () => {
  const withByte = (before: string, after: string): Buffer =>
    Buffer.concat([Buffer.from(before), Buffer.of(0xeb), Buffer.from(after)]);
  const RECORD = '{"id":"ü"}';

  test.each([
    ["a table", `id\n${"ü\n".repeat(199)}`, "\n2\n", 199],
    ["a quoted table", `id\r\n${'"ü"\r\n'.repeat(199)}`, "\r\n2\r\n", 199],
    ["JSON lines", `${`${RECORD}\n`.repeat(200)}{"id":"`, '"}\n', 200],
    ["a JSON array", `[\n${`${RECORD},\n`.repeat(199)}{"id":"`, '"}]', 199],
    ["the space of a JSON array", `[\n${`${RECORD},\n`.repeat(199)}`, "  ]", 199],
  ])("ends the reading of %s at its own line", async (_, before, after, records) => {
    for (const pieces of [1, 7, 1 << 16]) {
      expect((await read(withByte(before, after), {}, pieces)).texts).toEqual([
        ...Array(records).fill(RECORD),
        expect.stringMatching(/^201: .*not UTF-8 text/),
      ]);
    }
  });

  test("in the first rows refuses the file, and its line is named", async () => {
    await expect(read(withByte("id\r\nü\r\nZo", "\r\n"))).rejects.toThrow(/^line 3: .*not UTF-8/);
  });
});

test("the character that stands for unknown ones is text like any other, if the file has it", async () => {
  const csv = "id,na\uFFFDme\n1,Zo\uFFFD\n";
  const expected = ['{"id":"1","na\uFFFDme":"Zo\uFFFD"}'];
  const utf16 = Buffer.from(`\uFEFF${csv}`, "utf16le");
  for (const content of [csv, utf16, Buffer.from(utf16).swap16()]) {
    expect((await read(content)).texts).toEqual(expected);
  }
  const lines = Buffer.from(`\uFEFF${expected[0]}\n`, "utf16le");
  expect((await read(lines)).texts).toEqual(expected);
  const half = Buffer.from("\uFEFFid,name\n1,Zo\ud800\n2,Ben\n", "utf16le");
  await expect(read(half)).rejects.toThrow("not UTF-8 text");
});

test("the file of a spreadsheet program is refused with the advice to export it", async () => {
  await expect(read("PK\x03\x04\x14\0")).rejects.toThrow("Save a spreadsheet as CSV");
});

test("a key that a spreadsheet has rounded is a fault", async () => {
  const { texts } = await read("id,sum\n1.23457E+11,1E+12\n2E5,1\n");
  expect(texts).toEqual([
    expect.stringMatching(/^2: its key "1.23457E\+11" is a number that a spreadsheet has rounded/),
    '{"id":"2E5","sum":"1"}',
  ]);
});

test.each([
  "- id: 1\n  name: Ada\n",
  "<people>\n<person id='1'/>\n",
  `// today\n${PEOPLE.join("\n")}`,
])("%j is refused, and not read as a table", async (text) => {
  await expect(read(text)).rejects.toThrow("it does not begin as JSON");
  await expect(read(text, { keyFields: [] })).rejects.toThrow("it does not begin as JSON");
});

test("a table that lacks the key's column is refused with the columns that it has", async () => {
  await expect(read("nr;name\n1;Ada\n")).rejects.toThrow(
    'none of its first rows names "id": --key takes a column of the header, which seems to be "nr", "name"',
  );
});

test("a column that differs only in upper and lower case is taken, if no other one fits", async () => {
  expect((await read("ID;name\n 1 ;Ada\n")).texts).toEqual(['{"ID":"1","name":"Ada"}']);
  expect((await read("ID,lang\n1,id\n")).texts).toEqual(['{"ID":"1","lang":"id"}']);
  expect((await read("ID,\nid,name\n1,Ada\n")).texts).toEqual(['{"id":"1","name":"Ada"}']);
  await expect(read("ID,Id\n1,2\n")).rejects.toThrow('seems to be "ID", "Id"');
});

test("a table whose header names a column twice is refused", async () => {
  await expect(read("id,name,name\n1,Ada,Ben\n")).rejects.toThrow('two columns are called "name"');
});

test("a row that does not fit the header is a fault of its own", async () => {
  const { texts } = await read("id,name\n1\n2,Ada,x\n3,Ben\n");
  expect(texts).toEqual([
    "2: it has 1 cell, and the header names 2. If rows may lack their last cells, add --pad-rows",
    '3: the header has no name for its column 3, "x": add the missing name to the header, or quote a cell that has the separator in it',
    '{"id":"3","name":"Ben"}',
  ]);
});

test("a row that looks like a sum is a record, and the user hears of it", async () => {
  const say = vi.fn();
  const { texts } = await read("id,n\ntotally,1\nTotal,1\n", { say });
  expect(texts).toHaveLength(2);
  expect(say.mock.calls).toEqual([
    [expect.stringContaining('line 3 counts as a record with the key "Total"')],
  ]);
});

describe("a first column without a name", () => {
  test.each([
    ["pandas", ",id,name\n1,a,Ada\n2,b,Ben\n"],
    ["pandas, with tabs", "\tid\tname\n1\ta\tAda\n2\tb\tBen\n"],
    ["R", '"","id","name"\r\n"1","a","Ada"\r\n"2","b","Ben"\r\n'],
    ["R with semicolons", '"";"id";"name"\n"1";"a";"Ada"\n"2";"b";"Ben"\n'],
  ])("is kept if it has numbers, which may be ids, as from %s", async (_, file) => {
    expect(await read(file)).toMatchObject({
      remark: 'the first column has no name, so it is stored as "row"',
      texts: ['{"row":"1","id":"a","name":"Ada"}', '{"row":"2","id":"b","name":"Ben"}'],
    });
  });

  test("is kept if it has the names of rows, under a name that is free", async () => {
    expect(await read(",id,row\nfirst,a,x\n2,b,y\n")).toMatchObject({
      remark: 'the first column has no name, so it is stored as "row_"',
      texts: ['{"row_":"first","id":"a","row":"x"}', '{"row_":"2","id":"b","row":"y"}'],
    });
  });

  test("can be the key, also below a title, and the advice names it", async () => {
    const file = ",Cars,\n,mpg,hp\n7,21,110\n";
    expect((await read(file, { keyFields: ["row"] })).texts).toEqual([
      '{"row":"7","mpg":"21","hp":"110"}',
    ]);
    await expect(read(file)).rejects.toThrow('seems to be "row", "mpg", "hp"');
  });

  test("is a margin if it is mostly empty, and a note in it is a fault", async () => {
    const { texts } = await read(",id\n,a\nsee b,c\n");
    expect(texts).toEqual(['{"id":"a"}', expect.stringContaining("no name for its column 1")]);
  });
});

test.each([
  '1,"Ada\n2,Ben\n3,Cy\n',
  '1,"Ada\n2,"Ben"\n3,"Cy"',
  '1,"Ada',
  '1,"Ada" L\n2,Ben\n',
  '1, "Ada"\n2,Ben\n',
  '1,a 27\\" screen\n',
  '1,"the 27" screen, used"\n',
  '1,"Ada\n2,Ben\n3,disk 5"\n',
  '1,"a 27\\" screen"\n',
])("a stray quotation mark ends the reading at its line, and swallows no row: %j", async (rows) => {
  expect((await read(`id,name\n0,Al\n${rows}`)).texts).toEqual([
    '{"id":"0","name":"Al"}',
    expect.stringMatching(/^3: .*quotation mark.*--cells plain/),
  ]);
});

test.each([1, 4_096])(
  "the marks of Cassandra and Spark are read with their option",
  async (pieces) => {
    const rows = String.raw`1,"the \"blue\" lamp, used"|2,a 27\" screen|3,"C:\\"|4,""|5,\"a\"`;
    const table = `id,name|${rows}`.replaceAll("|", "\n");
    const { texts } = await read(table, { cells: "backslashed" }, pieces);
    const names = ['the "blue" lamp, used', 'a 27" screen', "C:\\", "", '"a"'];
    expect(texts.map((text) => JSON.parse(text).name)).toEqual(names);
  },
);

test("the header of a second table is no record", async () => {
  const { texts } = await read(CSV + CSV);
  expect(texts).toEqual([...PEOPLE, expect.stringMatching(/^4: it repeats the header/), ...PEOPLE]);
});

test("a cell in quotes has line ends, separators and pairs of marks, and the next line has its right number", async () => {
  const { texts } = await read('id,name\r\n1,"a\r\nb,""c"""\r\n2\r\n', { cells: "quoted" });
  expect(texts).toEqual([
    '{"id":"1","name":"a\\r\\nb,\\"c\\""}',
    "4: it has 1 cell, and the header names 2. If rows may lack their last cells, add --pad-rows",
  ]);
});

test("an import knows the records below a cell with a Windows line end again, which was once counted as two lines", async () => {
  const open = () => inPieces(Buffer.from(text), 7);
  const text = 'id,name\r\n1,"a\r\nb\r\nc"\r\n2,"a\nb"\r\n3,c\r\n';
  const { lines } = await readRecords(open(), START, BY_ID);
  const found: [number, number | undefined][] = [];
  for await (const { number, knownAs } of lines) found.push([number, knownAs]);
  expect(found).toEqual([
    [4, 6],
    [6, 8],
    [7, 9],
  ]);
});

test("cells of any text come back from a table that quotes them", async () => {
  const cell = fc.array(fc.constantFrom('"', ",", "\n", "\r\n", " ", "a", "ü"), { maxLength: 6 });
  const row = fc.array(cell, { minLength: 2, maxLength: 2 });
  await fc.assert(
    fc.property(fc.array(row), fc.integer({ min: 1, max: 9 }), async (rows, size) => {
      const quoted = rows.map((cells, id) =>
        [id, ...cells.map((parts) => `"${parts.join("").replaceAll('"', '""')}"`)].join(),
      );
      const { texts } = await read(`id,a,b\n${quoted.join("\r\n")}`, { cells: "quoted" }, size);
      const expected = rows.map(([a, b], id) => ({ id: `${id}`, a: a!.join(""), b: b!.join("") }));
      expect(texts.map((text) => JSON.parse(text))).toEqual(expected);
    }),
    { numRuns: 100 },
  );
});

test("a wrong word in an array costs only its record", async () => {
  const records = ['{"id":1,"n":NaN}', '{"id":2}', "-Infinity", "{'id': 3}", '{"id":4}'];
  expect((await read(`[${records.join(", ")}]`)).texts).toEqual(records);
  const page = `{"best":NaN,"d\\u00e4ta":[${records.join(", ")}]}`;
  expect((await read(page, { records: "däta" })).texts).toEqual(records);
});

test.each([
  ['{"id":"27" wide"},{"id":3},{"id":"5" disk"}]', "quotation mark"],
  ['{"id":2,\n{"id":3}]', '"}" is missing'],
  ['// {"id":2},\n{"id":3}]', 'Unexpected "//"'],
])("an array is not read beyond %j, where the ends of records are unclear", async (rest, why) => {
  const { texts } = await read(`[{"id":1},\n${rest}`);
  expect(texts).toEqual(['{"id":1}', expect.stringMatching(new RegExp(`^2: .*${why}`))]);
});

test("a string of an array may have millions of escapes", async () => {
  const { texts } = await read(`[{"v":"${"\\n".repeat(7e6)}"},{"id":2}]`, {}, 1 << 24);
  expect(texts[1]).toBe('{"id":2}');
});

test("a row longer than any value ends the reading", async () => {
  const { texts } = await read(`id,name\n1,${"x".repeat(17 << 20)}\n2,Ben\n`, {}, 1 << 20);
  expect(texts).toEqual([expect.stringMatching(/^2: it is longer than/)]);
});

test("rows are the same, in whatever pieces the bytes arrive", async () => {
  const part = fc.constantFrom('"', '""', ",", "\n", "\r\n", "\r", "a", "ü", '"b"', ',"');
  await fc.assert(
    fc.property(
      fc.array(part, { maxLength: 12 }),
      fc.integer({ min: 1, max: 9 }),
      async (parts, size) => {
        const table = `id,name\n${parts.join("")}`;
        expect(await read(table, {}, size)).toEqual(await read(table, {}, 1_000));
      },
    ),
    { numRuns: 100 },
  );
});

test("if a file ends too early, the records before count, and the last fault says that nothing follows", async () => {
  const rows = Array.from({ length: 50_000 }, (_, id) => `${id},${"name".repeat(id % 9)}`);
  const whole = gzipSync(`id,name\n${rows.join("\n")}`);
  const open = () => inPieces(whole.subarray(0, whole.length >> 1), 4_096);
  const { lines } = await readRecords(open(), START, BY_ID);
  const read: Line[] = [];
  for await (const line of lines) read.push(line);
  const end = read.pop();
  expect(read.length).toBeGreaterThan(1_000);
  expect(end).toMatchObject({ number: read.at(-1)!.number + 1, stopsReading: true });
  expect(end?.fault).toMatch(/^it cannot be unzipped: unexpected end of file/);
});

test("the elements of an array are the same, in whatever chunks the bytes arrive", async () => {
  const element = fc.constantFrom(
    '{"n":1e400,"n":-0}',
    '["\\ud83d","\\udc00\\ud83d\\ude00\\u00e4\\n","ü😀"]',
    '"],[{\\""',
    "[1,[2]]",
    '{"a":{"b":"}"}}',
    "null",
    '"\\\\"',
  );
  await fc.assert(
    fc.property(
      fc.array(element, { maxLength: 6 }),
      fc.integer({ min: 1, max: 9 }),
      async (all, size) => {
        const { texts } = await read(`[ ${all.join(" ,\n")} ]\n`, { format: "json" }, size);
        expect(texts).toEqual(all);
      },
    ),
    { numRuns: 200 },
  );
});

test("each element has the line in which it begins", async () => {
  const [a, b] = ['{"id":\n1}', '{\n\n"id":2}'];
  for (const text of [`[\n${a}\n,\n\n${b}\n]`, `\n${a}\n\n\n${b}\n`]) {
    const open = () => inPieces(Buffer.from(text), 3);
    const { lines } = await readRecords(open(), START, { ...BY_ID, format: "json" });
    const places: unknown[] = [];
    for await (const { number, beginLine } of lines) places.push([number, beginLine]);
    expect(places).toEqual([
      [1, 2],
      [2, 6],
    ]);
  }
});

test("an array that ends too early, or is followed by something that is no JSON, is reported", async () => {
  expect((await read('[{"id":1},\n{"id"\n')).texts.at(-1)).toMatch(/^2: .*ends in the middle/);
  expect((await read("[]\nend")).texts).toEqual([expect.stringContaining("it is not JSON")]);
  expect((await read(" [ ] ")).texts).toEqual([]);
});

test("a log that is still written is read line by line", async () => {
  async function* log(): AsyncGenerator<Uint8Array> {
    yield Buffer.from('{"id":1}\n');
    await new Promise(() => {});
  }
  const lines = (await readRecords(log(), START, BY_ID)).lines[Symbol.asyncIterator]();
  expect(await lines.next()).toMatchObject({ value: { number: 1, text: '{"id":1}' } });
});

test("reading continues at its place, in each format", async () => {
  const lines = PEOPLE.join("\n");
  const second = { offset: Buffer.byteLength(PEOPLE[0]!) + 1, number: 2 };
  expect((await read(lines, {}, 7, second)).texts).toEqual([PEOPLE[1]]);
  expect((await read(gzipSync(lines), {}, 7, second)).texts).toEqual([PEOPLE[1]]);
  expect((await read(`[${PEOPLE.join()}]`, {}, 7, second)).texts).toEqual([PEOPLE[1]]);
  const third = { offset: Buffer.byteLength("id,name\n007,Zoë\n"), number: 3 };
  expect((await read(CSV, {}, 7, third)).texts).toEqual([PEOPLE[1]]);
});

describe("the cells of a table with tabs", () => {
  async function cellsOf(cells: readonly string[], options: Partial<RecordOptions> = {}) {
    const said: string[] = [];
    const table = `id\tv\n${cells.map((cell, i) => `${i}\t${cell}\n`).join("")}`;
    const { texts } = await read(table, { ...options, say: (text) => said.push(text) }, 4_096);
    return {
      values: texts.map((text) => (text.startsWith("{") ? JSON.parse(text).v : text)),
      said,
    };
  }

  test.each(['"Low"', "\\N", "C:\\new"])(
    "end the reading at %s, which has several meanings",
    async (cell) => {
      const clear = [...Array(200).fill('a 7" disc'), "C:\\Users"];
      const { values } = await cellsOf([...clear, cell, "more"]);
      expect(values).toEqual([...clear, expect.stringMatching(/^203: .*--cells plain/)]);
    },
  );

  test("are quoted if the header is", async () => {
    expect((await read('"id"\t"v"\n"1"\t"C:\\new"\n')).texts).toEqual([
      '{"id":"1","v":"C:\\\\new"}',
    ]);
  });

  test.each([
    ["plain", ['"a"', "b\\n", "\\q"]],
    ["quoted", ["a", "b\\n", "\\q"]],
    ["escaped", ['"a"', "b\n", expect.stringContaining("4: a backslash")]],
  ] as const)("are read as %s if the user says so", async (cells, values) => {
    expect(await cellsOf(['"a"', "b\\n", "\\q"], { cells })).toEqual({ values, said: [] });
  });
});

test("a row of labels above the header is not taken for the header", async () => {
  const { texts } = await read("ID,Full name\nid,full_name\n1,Ada\n");
  expect(texts).toEqual(['{"id":"1","full_name":"Ada"}']);
  expect((await read("ID,Language\nid,Indonesian\n")).texts).toEqual([
    '{"ID":"id","Language":"Indonesian"}',
  ]);
});

describe("a table without a header", () => {
  const ORDERS = "1,Ada,London,3\n2,Bob,Paris,5\n3,Eve,Rome,0\n";
  const columns = ["id", "name"];

  test.each([
    ["commas", '007,Zoë\n8,"Ben, Ada"\n'],
    ["semicolons, and a comma in a cell", "007;Zoë\n8;Ben, Ada\n"],
    ["tabs", "007\tZoë\n8\tBen, Ada\n"],
    ["a byte-order mark and empty rows", '\uFEFF\n007,Zoë\n,\n8,"Ben, Ada"'],
    ["a header after all", CSV],
  ])("is read whole with the names of its columns: %s", async (_, content) => {
    expect((await read(content, { columns })).texts).toEqual(PEOPLE);
  });

  test.each(["Report,,,", "nr,who,where,count"])(
    "keeps the first row %j, and says so",
    async (row) => {
      const { texts, remark } = await read(`${row}\n${ORDERS}`, {
        columns: [...columns, "city", "n"],
      });
      expect([texts.length, remark]).toEqual([
        4,
        expect.stringContaining("line 1 counts as a record"),
      ]);
    },
  );

  test("may be what PostgreSQL's COPY writes", async () => {
    const { texts } = await read("1\t\\N\n2\ta\\tb\n\\.\n", { columns, cells: "escaped" });
    expect(texts).toEqual(['{"id":"1","name":null}', '{"id":"2","name":"a\\tb"}']);
  });

  test("needs a name for each column, and a key among them", async () => {
    expect((await read(ORDERS, { columns })).texts[0]).toContain("no name for its column 3");
    expect((await read("1\tAda\n", { columns: ["id"] })).texts[0]).toContain("its column 2");
    await expect(read(ORDERS, { columns: ["a", "b"] })).rejects.toThrow("--key id is none");
  });

  test.each([...new Set(ORDERS.trim().split(/[,\n]/)), "id"])(
    "is refused without these names, and loses no record to --key %s",
    async (key) => {
      await expect(read(ORDERS, { keyFields: [key] })).rejects.toThrow("--columns");
    },
  );

  test("is refused if a later record has the name of the key as a cell", async () => {
    await expect(read("de,German\nid,Indonesian\nit,Italian\n")).rejects.toThrow(
      "line 1 above it looks like a record",
    );
  });

  test("is not one that has a wide title, years as names, or the numbers of pandas", async () => {
    expect((await read(`Exported,today\n${CSV}`)).texts).toEqual(PEOPLE);
    expect(await read("id,2025\nde,7\n")).toMatchObject({
      texts: ['{"id":"de","2025":"7"}'],
      remark: expect.stringContaining("if it is a record, add --columns"),
    });
    expect((await read("0,1\n7,8\n", { keyFields: ["0"] })).texts).toEqual(['{"0":"7","1":"8"}']);
  });
});

describe("the records in a field", () => {
  const LONG = ['{"id": 1318796827993409801}', '{"id": 1318796827993409802, "posts": ["]"]}'];

  test("keep all digits, however the file is cut into pieces and pages", async () => {
    const pages = [[], [LONG[0]], [], [LONG[1]]].map(
      (posts) => `{"note":"\\"posts\\":[","posts":[7],"data":{"posts":[ ${posts} ],"next":[{}]}}`,
    );
    for (const file of [pages.join("\n"), `[${pages}]`]) {
      for (const pieces of [1, 7, 4_096]) {
        expect((await read(file, { records: "data.posts" }, pieces)).texts).toEqual(LONG);
      }
    }
  });

  test("may together be longer than one record may be", async () => {
    const file = `{"posts":[${Array(17).fill(`"${"x".repeat(1 << 20)}"`)}]}`;
    expect((await read(file, { records: "posts" }, 1 << 16)).texts).toHaveLength(17);
  });

  test.each([
    ['{"posts":[{"id":1}]}\n{"error":"slow down"}', 'has no array "posts"'],
    ['{"posts":[{"id":1},{"id"', "ends in the middle"],
    ['{"posts":[{"id":1}],"next":', "ends in the middle"],
  ])("end with a fault in %j", async (file, fault) => {
    const { texts } = await read(file, { records: "posts" });
    expect(texts).toEqual(['{"id":1}', expect.stringContaining(fault)]);
  });
});

describe("the delimiter", () => {
  const columns = ["id", "v"];

  test.each([
    ["A17;12,50\nB20;3,00\n", `--delimiter ';' to read line 1 as "A17" "12,50"`],
    ["1\tSmith, Alice\n", "--delimiter tab"],
    ["901;open;1,5\n", `--delimiter ';' to read line 1 as "901" "open" "1,5"`],
    ["1|a;b\n", "--delimiter '|'"],
    ["Prices, net\nA17;12,50\nB20;3,00\n", "--delimiter ';'"],
  ])("of %j is not guessed", async (content, advice) => {
    await expect(read(content, { columns })).rejects.toThrow(advice);
  });

  test.each<[string, string, Partial<RecordOptions>, string]>([
    ["its option", "A;12,50\n", { columns, delimiter: ";" }, "12,50"],
    ["its option, if it is unusual", "id\u0001v\nA\u0001x,y\n", { delimiter: "\u0001" }, "x,y"],
    ["the quotation marks of R", '"A";12,50\n', { columns }, "12,50"],
    ["a quoted cell that has another one", 'A,"x;y"\n', { columns }, "x;y"],
    ["the first line for Excel", "sep=;\r\nA;12,50\r\n", { columns }, "12,50"],
    ["a header that repeats --columns", "id,v\nA,x;y\nB,x;y\n", { columns }, "x;y"],
    ["the header, although a cell lists the key's name", "id;v\nA;en,id,fr\n", {}, "en,id,fr"],
  ])("follows from %s", async (_, content, options, v) => {
    expect((await read(content, options)).texts[0]).toBe(JSON.stringify({ id: "A", v }));
  });
});
