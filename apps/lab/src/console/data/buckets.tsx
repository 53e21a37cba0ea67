import type { BucketLook } from "../cluster-look.ts";
import { duration, figure, size } from "../figures.ts";
import { Card, Link, Table } from "../parts.tsx";

interface Column {
  readonly head: string;
  /** Undefined if the bucket does not have the setting. */
  readonly cell: (bucket: BucketLook) => string | number | undefined;
}

/** A column for each setting. It is shown if some bucket has that setting. */
const COLUMNS: Record<Exclude<keyof BucketLook, "name" | "size">, Column> = {
  mode: { head: "mode", cell: ({ mode }) => mode },
  n: { head: "N", cell: ({ n }) => n },
  r: { head: "R", cell: ({ r }) => r },
  w: { head: "W", cell: ({ w }) => w },
  ttlMs: { head: "time to live", cell: ({ ttlMs }) => ttlMs && duration(ttlMs) },
  home: { head: "home", cell: ({ home }) => home },
  indexes: { head: "indexes", cell: ({ indexes }) => indexes && Object.keys(indexes).join(", ") },
};

export function Buckets({ buckets }: { buckets: readonly BucketLook[] }) {
  const whyEstimated = buckets.find((each) => each.size?.whyEstimated)?.size?.whyEstimated;
  const about = whyEstimated ? "~" : "";
  const columns = Object.values(COLUMNS).filter(({ cell }) => buckets.some(cell));
  return (
    <Card title="Buckets" aside="without the copies, but with expired keys until they are removed">
      {buckets.length === 0 ? (
        <p class="hint">There is no bucket yet, or none for which you have a permission.</p>
      ) : (
        <Table words={["bucket"]} figures={["keys", "size", ...columns.map(({ head }) => head)]}>
          {buckets.map((bucket) => (
            <tr key={bucket.name}>
              <td>
                <Link to={{ tab: "Data", bucket: bucket.name }}>{bucket.name}</Link>
              </td>
              <td class="figure">{bucket.size ? about + figure(bucket.size.keys) : "?"}</td>
              <td class="figure">{bucket.size ? about + size(bucket.size.bytes) : "?"}</td>
              {columns.map(({ head, cell }) => (
                <td key={head} class="figure">
                  {cell(bucket) ?? "–"}
                </td>
              ))}
            </tr>
          ))}
        </Table>
      )}
      {whyEstimated && <p class="hint">~ estimated: {whyEstimated}</p>}
    </Card>
  );
}
