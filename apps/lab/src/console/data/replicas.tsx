import { useEffect, useState } from "preact/hooks";
import { list } from "../../words.ts";
import type { ConsoleAddress } from "../address.ts";
import { pathOf, useAnswer } from "../ask.ts";
import type { ClusterLook, KeyLook } from "../cluster-look.ts";
import { operationName } from "../console-picture.ts";
import { dateTime, size } from "../figures.ts";
import { Awaited, Card, Table, World } from "../parts.tsx";

const PAUSE_MS = 2_000;

/** Where a key is stored. It follows the replicas as they change, and needs no quorum. */
export function Replicas({
  look,
  at: { bucket, group, key },
}: {
  look: ClusterLook;
  at: ConsoleAddress;
}) {
  const [round, setRound] = useState(0);
  const answer = useAnswer<KeyLook>(pathOf("key.json", { bucket, group, key }), round);
  const found = answer.value;
  useEffect(() => {
    // A refused request is not repeated, because nodes log each one.
    if (found === undefined) return;
    const timer = setTimeout(() => setRound(round + 1), PAUSE_MS);
    return () => clearTimeout(timer);
  }, [found]);
  return (
    <Card
      title="Replicas"
      aside={found && `partition ${found.partition}, at ${list(found.primaries)}`}
    >
      <Awaited answer={answer} />
      {found && (
        <div class="columns two">
          <Versions found={found} />
          <World look={look} found={found} />
        </div>
      )}
      {found && <Transactions found={found} />}
    </Card>
  );
}

/** Each sentence once, with the nodes that it is about. */
function Transactions({ found: { replicas } }: { found: KeyLook }) {
  const sentences = new Set(replicas.flatMap(({ transactions = [] }) => transactions));
  return [...sentences].map((sentence) => {
    const those = replicas.filter(({ transactions }) => transactions?.includes(sentence));
    return (
      <p key={sentence} class="hint">
        At {list(those.map(({ node }) => node))}: {sentence}
      </p>
    );
  });
}

function Versions({ found }: { found: KeyLook }) {
  const isLinearizable = found.replicas.some(({ versions }) => versions[0]?.version !== undefined);
  return (
    <Table words={["node", isLinearizable ? "version" : "operation", "size", "written"]}>
      {found.replicas.flatMap(({ node, error, isRecovering, versions }) =>
        versions.length === 0
          ? [
              <tr key={node}>
                <td>{node}</td>
                <td colSpan={3}>
                  {error || (isRecovering ? "still copies its data" : "has nothing")}
                </td>
              </tr>,
            ]
          : versions.map(({ operation, version, isDeleted, valueBytes, writtenAtMs }) => (
              <tr key={`${node} ${operation}`}>
                <td>{node}</td>
                <td>{version ?? operationName(operation)}</td>
                <td>{isDeleted ? "deleted" : size(valueBytes)}</td>
                <td>{writtenAtMs > 0 && dateTime(writtenAtMs)}</td>
              </tr>
            )),
      )}
    </Table>
  );
}
