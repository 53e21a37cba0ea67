import { place } from "./address.ts";
import type { ClusterLook, NodeLook } from "./cluster-look.ts";
import { duration, size } from "./figures.ts";
import { CROWD, illFirst, stateOf } from "./news.ts";
import { Plots } from "./overview/plots.tsx";
import { Card, Link, Table, World } from "./parts.tsx";

/** How the nodes see one another, and the plots of a chosen one. */
export function Nodes({ look }: { look: ClusterLook }) {
  const node = look.nodes.find(({ id }) => id === place.value.node);
  return (
    <>
      <div class="columns two">
        <Card
          title="Connections"
          aside={`${look.nodes.length > CROWD ? "some of the nodes; " : ""}choose a node for its details and plots`}
        >
          <World look={look} chosen={node?.id} />
        </Card>
        <div class="columns">
          <Card title="Members" aside="with the highest phi and latency that others see">
            <Members look={look} />
          </Card>
          {node !== undefined && <Machine look={look} node={node} />}
        </div>
      </div>
      {node !== undefined && <Plots look={look} node={node.id} />}
    </>
  );
}

function Members({ look }: { look: ClusterLook }) {
  return (
    <Table words={["node", "state", "share", "phi", "latency", "compared", "up for"]}>
      {illFirst(look).map((node) => {
        const { id, share, isAnswering, unrepairedMs, uptimeMs } = node;
        const links = look.links.filter(({ to }) => to === id);
        const phi = Math.max(0, ...links.map((link) => link.phi));
        const latencyMs = Math.max(0, ...links.map((link) => link.latencyMs));
        return (
          <tr key={id}>
            <td>
              <Link to={{ tab: "Nodes", node: id }}>{id}</Link>
            </td>
            <td>{stateOf(node)}</td>
            <td>{Math.round(100 * share)} %</td>
            <td>{phiInWords(phi)}</td>
            <td>{latencyMs.toFixed(1)} ms</td>
            <td>{isAnswering ? `${duration(unrepairedMs)} ago` : ""}</td>
            <td>{isAnswering ? duration(uptimeMs) : ""}</td>
          </tr>
        );
      })}
    </Table>
  );
}

/** A node as the others see it. */
function Machine({ look, node }: { look: ClusterLook; node: NodeLook }) {
  const seenBy = look.links.filter(({ to }) => to === node.id);
  const { isAnswering, version, address, diskBytes, uptimeMs, repairFailure } = node;
  return (
    <Card title={node.id}>
      <p class="hint">
        {address}
        {isAnswering &&
          `. Release ${version}, up for ${duration(uptimeMs)}, ${size(diskBytes)} on disk`}
        .
        {repairFailure !== "" &&
          ` Its last comparison with other replicas failed: ${repairFailure}.`}
      </p>
      <Table words={["seen by", "as", "phi", "latency", "95 % below", "calls"]}>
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
      </Table>
    </Card>
  );
}

/** Above this, phi only says for how long a node has been silent. */
const PHI_MAX = 100;

function phiInWords(phi: number): string {
  return phi > PHI_MAX ? `over ${PHI_MAX}` : phi.toFixed(1);
}
