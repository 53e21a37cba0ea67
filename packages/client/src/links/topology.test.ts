import { keyToken } from "@coterie/hash-ring/internal";
import { create, GetTopologyResponseSchema } from "@coterie/wire";
import { expect, test } from "vitest";
import { Topology } from "./topology.ts";

test.each([2, 3, 4])(
  "with %i owners and N=3, a key has the primaries of its partition",
  (count) => {
    const owners = ["a", "b", "c", "d"]
      .slice(0, count)
      .map((id) => ({ id, weight: 1, zone: "one" }));
    const topology = new Topology(
      create(GetTopologyResponseSchema, { epoch: 1, partitions: 16, owners }),
    );
    for (let key = 0; key < 20; key++) {
      const token = keyToken("notes", Uint8Array.of(key));
      const byRing = topology.preferenceList("notes", token).slice(0, 3);
      expect(topology.primaries("notes", token).toSorted()).toEqual(byRing.toSorted());
    }
  },
);
