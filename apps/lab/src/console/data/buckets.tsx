import type { BucketLook } from "../cluster-look.ts";
import { duration, figure, size } from "../figures.ts";
import { Card, Link, Table } from "../parts.tsx";

export function Buckets({ buckets }: { buckets: readonly BucketLook[] }) {
  const whyEstimated = buckets.find((each) => each.size?.whyEstimated)?.size?.whyEstimated;
  const about = whyEstimated ? "~" : "";
  return (
    <Card title="Buckets" aside="sizes without the copies">
      {buckets.length === 0 ? (
        <p class="hint">There is no bucket yet, or none for which you have a permission.</p>
      ) : (
        <Table
          words={["bucket"]}
          figures={["keys", "size", "mode", "N / R / W", "time to live", "indexes"]}
        >
          {buckets.map(({ name, mode, n, r, w, ttlMs, indexes, size: held }) => (
            <tr key={name}>
              <td>
                <Link to={{ tab: "Data", bucket: name }}>{name}</Link>
              </td>
              <td class="figure">{held ? about + figure(held.keys) : "?"}</td>
              <td class="figure">{held ? about + size(held.bytes) : "?"}</td>
              <td class="figure">{mode}</td>
              <td class="figure">
                {n} / {r} / {w}
              </td>
              <td class="figure">{ttlMs > 0 ? duration(ttlMs) : "–"}</td>
              <td class="figure">{indexes.map((index) => index.name).join(", ") || "–"}</td>
            </tr>
          ))}
        </Table>
      )}
      {whyEstimated && <p class="hint">~ estimated: {whyEstimated}</p>}
    </Card>
  );
}
