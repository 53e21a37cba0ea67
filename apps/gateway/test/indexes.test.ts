import { expect, test } from "vitest";
import { JSON_BODY, twoGateways } from "./two-gateways.ts";

const world = twoGateways();
const PATIENT = "timeout=30s";

test.each(["lww", "linearizable"])(
  "an index of a %s bucket is added, read and dropped",
  async (mode) => {
    const { one, other } = world;
    const path = `${mode}/indexes/byZip`;
    const values = ['"10115"', "10115", "9007199254740992", "9007199254740993"];
    for (const [at, zip] of values.entries())
      await one.send(`PUT ${mode}/keys/k${at}?group=g`, JSON_BODY, `{"land":"de","zip":${zip}}`);
    const added = await one.send(`PUT ${path}?fields=land,zip&${PATIENT}`);
    expect(added.json.bucket.indexes).toEqual({ byZip: ["land", "zip"] });
    const page = async (query: string) =>
      (await other.send(`GET ${path}?${encodeURI(query)}&${PATIENT}`)).json;
    const keys = async (query: string) =>
      (await page(query)).entries.map(({ key }: { key: string }) => key);
    expect(await page('equals=["de","10115"]')).toMatchObject({
      entries: [{ group: "g", key: "k0", value: { zip: "10115" } }],
      next: null,
    });
    expect(await keys('equals=["de",9007199254740993]')).toEqual(["k3"]);
    const numbers = 'equals=["de"]&from=0&reverse=true&limit=2';
    expect(await keys(numbers)).toEqual(["k3", "k2"]);
    expect(await keys(`${numbers}&cursor=${(await page(numbers)).next}`)).toEqual(["k1"]);
    const counted = await other.send(`GET ${path}/count?${encodeURI('equals=["de"]&from=0')}`);
    expect(counted.json).toEqual({ keys: 3 });
    const decimal = "10115.000000000000000001";
    await one.send(`PUT ${mode}/keys/k4`, JSON_BODY, `{"land":"de","zip":${decimal}}`);
    expect(await keys(`equals=["de",${decimal}]`)).toEqual(["k4"]);
    expect((await one.send(`DELETE ${path}?${PATIENT}`)).json.bucket).not.toHaveProperty("indexes");
    expect(await page("")).toMatchObject({
      status: 400,
      detail: expect.stringMatching(/byZip.*PUT/),
    });
  },
);

test.each([
  ["GET lww/indexes/a?equals=ada", "JSON list"],
  ["GET lww/indexes/a?equals=[null]", "JSON list"],
  ["GET lww/indexes/a?from=ada", "with its quotes"],
  ["PUT lww/indexes/a", "fields is missing"],
  ["PUT types/indexes/a?fields=b", "data types"],
])("%s is refused", async (line, words) => {
  const detail = expect.stringContaining(words);
  expect((await world.one.send(line)).json).toMatchObject({ status: 400, detail });
});
