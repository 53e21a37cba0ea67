import { Readable } from "node:stream";
import { describe, expect, test, vi } from "vitest";
import { type RecordOptions, readRecords } from "./read-records.ts";

/** Returns the texts of the records, and what is wrong with the others. */
async function read(table: string, options: Partial<RecordOptions>) {
  const all = { format: undefined, encoding: undefined, keyFields: ["id"], ...options };
  const bytes = Readable.from([Buffer.from(table)]);
  const { lines } = await readRecords(bytes, { offset: 0, number: 1 }, all);
  const texts: (string | undefined)[] = [];
  for await (const { text, fault } of lines) texts.push(text ?? fault);
  return { texts };
}

describe("with --pad-rows", () => {
  const padRows = true;
  const named = { padRows, columns: ["id", "name", "note"] };
  const RECORDS = ['{"id":"1,2,3","name":"Ada","note":""}', '{"id":"4","name":"Ben","note":"x"}'];
  const ROWS = "1,2,3\tAda\n4\tBen\tx\n";

  test("the cells that a row lacks are empty", async () => {
    expect((await read(`id\tname\tnote\n${ROWS}`, { padRows })).texts).toEqual(RECORDS);
    expect((await read(ROWS, named)).texts).toEqual(RECORDS);
  });

  test("no row needs to have all cells", async () => {
    expect((await read("4\tBen\n", { ...named, padRows: false })).texts[0]).toContain(
      "add --pad-rows",
    );
    expect((await read("4\tBen\n", named)).texts).toEqual(['{"id":"4","name":"Ben","note":""}']);
  });

  test("a delimiter that happens to fit one row does not make keys of whole lines", async () => {
    const rows = "1,2,3\tAda\n4\tBen\n5\tCy\n";
    expect((await read(rows, named)).texts[0]).toBe(RECORDS[0]);
    await expect(read(rows.replaceAll("\t", ":"), named)).rejects.toThrow("--delimiter");
  });

  test.each([
    [{ padRows }, "id\tname\tnote\n"],
    [named, ""],
  ])("comments below a table that begins with comments are left out", async (options, header) => {
    const text = `# People\n# of 2026\n${header}${ROWS}#\n#@4\tmore\n`;
    expect((await read(text, options)).texts).toEqual(RECORDS);
  });

  test("keys may begin with #", async () => {
    const text = "# Colours\nid,name\n#fff,white\n#123\n";
    expect((await read(text, { padRows })).texts[1]).toBe('{"id":"#123","name":""}');
  });

  test("a row that may be a note is pointed out", async () => {
    const say = vi.fn();
    await read("id,name\n1,Ada\nSource: us\n", { padRows, say });
    expect(say.mock.calls).toEqual([[expect.stringContaining("line 3 counts as a record")]]);
  });
});

test("an inch mark is text, beside cells that are quoted", async () => {
  const { texts } = await read('id,a,b\n1,27" wide,"x, y"\n2,"""Ada"", 5""",3" x 4"\n', {});
  expect(texts.map((text) => JSON.parse(text!))).toEqual([
    { id: "1", a: '27" wide', b: "x, y" },
    { id: "2", a: '"Ada", 5"', b: '3" x 4"' },
  ]);
});

describe("a row that is longer than the header", () => {
  const LEEDS = '{"id":"1","street":"High St","note":""}';

  test.each(["", ","])("is a fault although its last cell is empty (end %j)", async (end) => {
    const { texts } = await read(`id,street,note\n1,High St,${end}\n2,12, rue Haute,${end}\n`, {});
    expect(texts).toEqual([LEEDS, expect.stringContaining("Quote a cell that has the separator")]);
  });

  test("is read with a remark if all rows end with a delimiter", async () => {
    const say = vi.fn();
    expect((await read("id,street,note\n1,High St,,\n", { say })).texts).toEqual([LEEDS]);
    expect(say.mock.calls).toEqual([[expect.stringContaining("end with empty cells")]]);
  });

  test("is a fault if the header lacks its first name, as from R's write.table", async () => {
    const { texts } = await read('"id","note"\n"1","a","x"\n"2","b",""\n', {});
    expect(texts).toEqual([
      expect.stringContaining("no name for its column 3"),
      expect.stringContaining("it has 3 cells"),
    ]);
  });
});
