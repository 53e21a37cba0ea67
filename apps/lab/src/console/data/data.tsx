import { place } from "../address.ts";
import type { ClusterLook } from "../cluster-look.ts";
import { Link } from "../parts.tsx";
import { Buckets } from "./buckets.tsx";
import { Key } from "./key.tsx";
import { Keys } from "./keys.tsx";
import { Query } from "./query.tsx";

/** From the buckets down to one value. */
export function Data({ look }: { look: ClusterLook }) {
  const at = place.value;
  const { tab, bucket, group, key } = at;
  if (bucket === undefined) return <Buckets buckets={look.buckets} />;
  const indexes = group ? undefined : look.buckets.find(({ name }) => name === bucket)?.indexes;
  const list = { ...at, key: undefined };
  return (
    <>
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
      {key === undefined ? (
        <div key={bucket} class="columns">
          <Keys at={at} />
          {Object.entries(indexes ?? {}).map(([name, fields]) => (
            <Query key={name} at={at} name={name} fields={fields} />
          ))}
          {at.index !== undefined && !group && indexes?.[at.index] === undefined && (
            <p class="hint">This bucket has no index “{at.index}”, so the query has no result.</p>
          )}
        </div>
      ) : (
        <Key key={JSON.stringify([bucket, group, key])} look={look} at={at} />
      )}
    </>
  );
}
