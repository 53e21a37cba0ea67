import { useState } from "preact/hooks";
import { place } from "../address.ts";
import type { ClusterLook } from "../cluster-look.ts";
import { Link } from "../parts.tsx";
import { Buckets } from "./buckets.tsx";
import { Keys } from "./keys.tsx";
import { Query } from "./query.tsx";
import { Replicas } from "./replicas.tsx";
import { Value } from "./value.tsx";

/** From the buckets down to one value. Data is read only when the visitor asks, because reads are load. */
export function Data({ look }: { look: ClusterLook }) {
  const [reloads, setReloads] = useState(0);
  const at = place.value;
  const { tab, bucket, group, key } = at;
  if (bucket === undefined) return <Buckets buckets={look.buckets} />;
  const indexes = group ? undefined : look.buckets.find(({ name }) => name === bucket)?.indexes;
  const list = { ...at, key: undefined };
  return (
    <>
      <div class="bar">
        <nav class="path" aria-label="Path">
          <Link to={{ tab }}>Buckets</Link> /{" "}
          <Link to={group || !key ? { tab, bucket } : list}>{bucket}</Link>
          {group && (
            <>
              {" "}
              / <Link to={list}>{group.text}</Link>
            </>
          )}
          {key && (
            <>
              {" "}
              / <b>{key.text}</b>
            </>
          )}
        </nav>
        <button type="button" class="act" onClick={() => setReloads(reloads + 1)}>
          Read again
        </button>
      </div>
      {key === undefined ? (
        <>
          <Keys key={reloads} at={at} />
          {Object.entries(indexes ?? {}).map(([name, fields]) => (
            <Query key={`${reloads} ${bucket} ${name}`} at={at} name={name} fields={fields} />
          ))}
        </>
      ) : (
        <div key={reloads} class="columns">
          <Value at={at} />
          <Replicas look={look} at={at} />
        </div>
      )}
    </>
  );
}
