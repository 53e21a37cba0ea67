import { list } from "../../words.ts";
import { type ConsoleAddress, queryOf } from "../address.ts";
import { type Answer, useAnswer } from "../answer.ts";
import type { ClusterLook, KeyLook, ReplicaLook } from "../cluster-look.ts";
import { Card, Link, World } from "../parts.tsx";
import { Siblings } from "./siblings.tsx";

/** The value of a key, and what each replica has. Both come in one answer, so they belong to the same moment. */
export function Key({ look, at }: { look: ClusterLook; at: ConsoleAddress }) {
  const query = queryOf({ bucket: at.bucket, group: at.group, key: at.key });
  const answer = useAnswer<KeyLook>(`key.json?${query}`);
  const found = answer.value;
  return (
    <>
      <Value answer={answer} at={at} query={query} />
      {found && (
        <Card
          title="Replicas"
          aside={`partition ${found.partition}`}
          isOld={answer.failure !== undefined}
        >
          <div class="siblings">
            {found.replicas.map((replica) => (
              <Replica key={replica.node} replica={replica} />
            ))}
          </div>
          <Transactions found={found} />
          <World look={look} found={found} />
        </Card>
      )}
    </>
  );
}

function Value({
  answer,
  at,
  query,
}: {
  answer: Answer<KeyLook>;
  at: ConsoleAddress;
  query: string;
}) {
  const value = answer.value?.value;
  if (typeof value !== "object")
    return (
      <Card title="Value" answer={answer}>
        {value && <p role="alert">The value is not known: {value}</p>}
      </Card>
    );
  const { siblings, version, replica, isUnsure } = value;
  const isConflict = siblings.length > 1;
  return (
    <Card
      title={isConflict ? `${siblings.length} siblings` : "Value"}
      aside={isConflict ? "from concurrent writes" : version ? `version ${version}` : ""}
      answer={answer}
    >
      {replica && (
        <p class="hint">
          This is what {replica} has. A read would repair the replicas that are behind.
        </p>
      )}
      {isUnsure && (
        <p class="hint">Too few replicas answer with all their data to rule out a newer write.</p>
      )}
      {siblings.length === 0 && (
        <p>
          This key is absent: it was never written, was deleted, or has expired.{" "}
          {at.key?.base64 === undefined && (
            <Link to={{ tab: at.tab, bucket: at.bucket, group: at.group, prefix: at.key?.text }}>
              List the keys that begin so
            </Link>
          )}
        </p>
      )}
      <Siblings siblings={siblings} query={query} />
    </Card>
  );
}

function Replica({ replica }: { replica: ReplicaLook }) {
  const { node, error, isRecovering, isBehind, values, versions } = replica;
  const version = versions[0]?.version;
  return (
    <section aria-label={`Replica ${node}`}>
      <h3>
        {node} {isBehind && <mark>behind</mark>}{" "}
        {isRecovering && <mark>still copies its data</mark>}{" "}
        {version !== undefined && <span class="hint">version {version}</span>}
      </h3>
      {error && <p class="bad">{error}</p>}
      {values?.[0] ? (
        <Siblings siblings={values} />
      ) : (
        !error && <p class="hint">{whyNoValue(replica)}</p>
      )}
    </section>
  );
}

function whyNoValue({ values, versions }: ReplicaLook): string {
  if (values === undefined) return "Its value is not known.";
  if (versions.length === 0) return "It has nothing.";
  return versions.every(({ isDeleted }) => isDeleted)
    ? "Its value was deleted."
    : "Its value has expired or was removed.";
}

/** Each sentence once, with the nodes that it is about. */
function Transactions({ found: { replicas } }: { found: KeyLook }) {
  const sentences = new Set(replicas.flatMap(({ transactions }) => transactions));
  return [...sentences].map((sentence) => {
    const those = replicas.filter(({ transactions }) => transactions.includes(sentence));
    return (
      <p key={sentence} class="hint">
        At {list(those.map(({ node }) => node))}: {sentence}
      </p>
    );
  });
}
