import { useState } from "preact/hooks";
import { Drawing, useSize } from "../stage/drawing.tsx";
import { list } from "../words.ts";
import type { ClusterLook, KeyLook, NodeLook } from "./cluster-look.ts";
import { cluster } from "./console.ts";
import { consolePicture, operationName } from "./console-picture.ts";
import { count, type News, nameOfChange, problemsOf } from "./news.ts";

/** A real cluster: what needs attention, how the nodes see one another, and where a key is. */
export function App() {
  const look = cluster.look.value;
  const failure = cluster.failure.value;
  return (
    <>
      <header>
        <p class="brand">
          <b>Coterie</b> <span>Your cluster, as its nodes see it now</span>
        </p>
      </header>
      {look === undefined ? (
        <main>
          <p role="status">{failure || "The nodes are being asked."}</p>
        </main>
      ) : (
        <main>
          <Story look={look} failure={failure} />
          <div class={failure === "" ? "bench" : "bench old"}>
            <World look={look} />
            <Details look={look} />
          </div>
        </main>
      )}
    </>
  );
}

function World({ look }: { look: ClusterLook }) {
  const [box, size] = useSize();
  const selection = cluster.selection.value;
  const chosen = selection?.type === "node" ? selection.id : undefined;
  return (
    <section class="world" aria-label="The cluster">
      <div class="stage" ref={box}>
        {size !== undefined && (
          <Drawing
            size={size}
            picture={consolePicture(look, cluster.key.value, chosen)}
            selection={selection}
            onSelect={(selected, isSelected) => {
              cluster.selection.value = isSelected ? undefined : selected;
            }}
          />
        )}
      </div>
    </section>
  );
}

function Story({ look, failure }: { look: ClusterLook; failure: string }) {
  const isOld = failure !== "";
  const problems = isOld ? [] : problemsOf(look);
  const { ring, nodes } = look;
  const rows = nodes.reduce((sum, node) => sum + node.rows, 0);
  return (
    <article class="story">
      <h1>{isOld ? "No news from the cluster" : headline(nodes.length, problems)}</h1>
      <p class="situation" role="status">
        {isOld
          ? `The picture shows what was seen last. ${failure}`
          : `${count(rows, "row")} on all nodes together, copies included. The ring has ${count(ring.partitions, "partition")} and epoch ${ring.epoch}.`}
      </p>
      {problems.length > 0 && (
        <ul class="news" aria-live="polite">
          {problems.map((problem) => (
            <Told key={`${problem.node} ${problem.text}`} news={problem} />
          ))}
        </ul>
      )}
      <Progress look={look} />
      <Finder buckets={look.buckets} />
      {cluster.news.value.length > 0 && (
        <section>
          <h2>What has changed</h2>
          <ol class="news">
            {cluster.news.value.map((news) => (
              <li key={news.number}>
                <time>{news.at.toLocaleTimeString("en-GB")}</time>{" "}
                {news.node !== undefined && <b>{news.node}</b>} {news.text}.
              </li>
            ))}
          </ol>
        </section>
      )}
    </article>
  );
}

function headline(nodes: number, problems: readonly News[]): string {
  const ill = [...new Set(problems.map(({ node }) => node ?? "The ring"))];
  if (ill.length === 0) return nodes === 1 ? "The node is well" : `All ${nodes} nodes are well`;
  return `${list(ill)} ${ill.length === 1 ? "needs" : "need"} attention`;
}

function Told({ news: { node, text } }: { news: News }) {
  return (
    <li>
      {node !== undefined && <b>{node}</b>} {text}
    </li>
  );
}

/** Work that takes long: a ring change, and a repair that somebody has ordered. */
function Progress({ look: { ring, repair } }: { look: ClusterLook }) {
  const { change, blockers } = ring;
  return (
    <>
      {change !== undefined && (
        <section>
          <h2>
            {nameOfChange(change)}
            {change.isPaused && ", paused"}
            {change.isAborting && ", being cancelled"}
          </h2>
          <progress aria-label="Copied" value={change.copied} max={Math.max(1, change.toCopy)} />
          <p class="hint">
            {change.copied.toLocaleString("en")} of {count(change.toCopy, "copy", "copies")} of
            partitions are complete.
          </p>
        </section>
      )}
      {blockers.length > 0 && (
        <ul class="news">
          {blockers.map(({ node, reason }) => (
            <li key={node}>
              waits for <b>{node}</b>: {reason}
            </li>
          ))}
        </ul>
      )}
      {repair !== undefined && (
        <section>
          <h2>Replicas are being compared</h2>
          <progress
            aria-label="Compared"
            value={repair.compared}
            max={Math.max(1, repair.comparisons)}
          />
        </section>
      )}
    </>
  );
}

function Finder({ buckets }: { buckets: readonly string[] }) {
  const [bucket, setBucket] = useState("");
  const [group, setGroup] = useState("");
  const [key, setKey] = useState("");
  const chosen = buckets.includes(bucket) ? bucket : (buckets[0] ?? "");
  const found = cluster.key.value;
  if (buckets.length === 0) return <p class="hint">There is no bucket yet.</p>;
  return (
    <form
      class="finder"
      onSubmit={(event) => {
        event.preventDefault();
        void cluster.explain(chosen, key, group);
      }}
    >
      <h2>Where is a key?</h2>
      <p>
        <select
          aria-label="Bucket"
          value={chosen}
          onChange={({ currentTarget }) => setBucket(currentTarget.value)}
        >
          {buckets.map((each) => (
            <option key={each}>{each}</option>
          ))}
        </select>{" "}
        <input
          aria-label="Group"
          placeholder="group, if any"
          value={group}
          onInput={({ currentTarget }) => setGroup(currentTarget.value)}
        />{" "}
        <input
          aria-label="Key"
          placeholder="key"
          required
          value={key}
          onInput={({ currentTarget }) => setKey(currentTarget.value)}
        />{" "}
        <button type="submit">Show</button>
      </p>
      <p role="status">{cluster.keyFailure.value}</p>
      {found !== undefined && (
        <p>
          <b>{found.group ? `${found.group} / ${found.key}` : found.key}</b> belongs to{" "}
          {list(found.primaries)}. The picture shows what they have of it.{" "}
          <button type="button" class="link" onClick={() => cluster.forgetKey()}>
            Back to all data
          </button>
        </p>
      )}
    </form>
  );
}

function Details({ look }: { look: ClusterLook }) {
  const selection = cluster.selection.value;
  const found = cluster.key.value;
  const node =
    selection?.type === "node" ? look.nodes.find(({ id }) => id === selection.id) : undefined;
  return (
    <section class="inspector" aria-label="Details">
      {node !== undefined ? (
        <Machine look={look} node={node} />
      ) : found !== undefined ? (
        <Replicas found={found} />
      ) : (
        <Members look={look} />
      )}
    </section>
  );
}

function Members({ look }: { look: ClusterLook }) {
  return (
    <table>
      <thead>
        <tr>
          <th>node</th>
          <th>state</th>
          <th>share</th>
          <th>phi</th>
          <th>latency</th>
          <th>compared</th>
          <th>up for</th>
        </tr>
      </thead>
      <tbody>
        {look.nodes.map(({ id, state, share, isAnswering, unrepairedMs, uptimeMs }) => {
          const links = look.links.filter(({ to }) => to === id);
          const phi = Math.max(0, ...links.map((link) => link.phi));
          const latencyMs = Math.max(0, ...links.map((link) => link.latencyMs));
          return (
            <tr key={id}>
              <td>{id}</td>
              <td>{state}</td>
              <td>{Math.round(100 * share)} %</td>
              <td>{phiInWords(phi)}</td>
              <td>{latencyMs.toFixed(1)} ms</td>
              <td>{isAnswering ? `${duration(unrepairedMs)} ago` : ""}</td>
              <td>{isAnswering ? duration(uptimeMs) : ""}</td>
            </tr>
          );
        })}
      </tbody>
    </table>
  );
}

/** A node as the others see it. */
function Machine({ look, node }: { look: ClusterLook; node: NodeLook }) {
  const seenBy = look.links.filter(({ to }) => to === node.id);
  const { isAnswering, version, address, diskBytes, uptimeMs, repairFailure } = node;
  return (
    <>
      <h2>{node.id}</h2>
      <p class="hint">
        {address}
        {isAnswering &&
          `. Release ${version}, up for ${duration(uptimeMs)}, ${megabytes(diskBytes)} on disk`}
        .
        {repairFailure !== "" &&
          ` Its last comparison with other replicas failed: ${repairFailure}.`}
      </p>
      <table>
        <thead>
          <tr>
            <th>seen by</th>
            <th>as</th>
            <th>phi</th>
            <th>latency</th>
            <th>95 % below</th>
            <th>calls</th>
          </tr>
        </thead>
        <tbody>
          {seenBy.map(({ from, state, phi, latencyMs, latencyP95Ms, circuit }) => (
            <tr key={from}>
              <td>{from}</td>
              <td>{state}</td>
              <td>{phiInWords(phi)}</td>
              <td>{latencyMs.toFixed(1)} ms</td>
              <td>{latencyP95Ms.toFixed(1)} ms</td>
              <td>{circuit === "open" ? "not sent" : "sent"}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </>
  );
}

function Replicas({ found }: { found: KeyLook }) {
  return (
    <table>
      <thead>
        <tr>
          <th>node</th>
          <th>operation</th>
          <th>size</th>
          <th>written</th>
        </tr>
      </thead>
      <tbody>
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
            : versions.map(({ operation, isDeleted, valueBytes, writtenAtMs }) => (
                <tr key={`${node} ${operation}`}>
                  <td>{node}</td>
                  <td>{operationName(operation)}</td>
                  <td>{isDeleted ? "deleted" : count(valueBytes, "byte")}</td>
                  <td>{new Date(writtenAtMs).toLocaleString("en-GB")}</td>
                </tr>
              )),
        )}
      </tbody>
    </table>
  );
}

/** Above this, phi only says for how long a node has been silent. */
const PHI_MAX = 100;

function phiInWords(phi: number): string {
  return phi > PHI_MAX ? `over ${PHI_MAX}` : phi.toFixed(1);
}

function duration(ms: number): string {
  const seconds = Math.round(ms / 1_000);
  if (seconds < 100) return `${seconds} s`;
  if (seconds < 6_000) return `${Math.round(seconds / 60)} min`;
  if (seconds < 172_800) return `${Math.round(seconds / 3_600)} h`;
  return `${Math.round(seconds / 86_400)} days`;
}

function megabytes(bytes: number): string {
  return `${(bytes / 1e6).toLocaleString("en", { maximumFractionDigits: 1 })} MB`;
}
