import type { StoredKey } from "@coterie/simulator/scenario";
import { useEffect, useRef, useState } from "preact/hooks";
import { captionOf, captionsOfStep } from "../stage/captions.ts";
import { clusterPicture } from "../stage/picture.ts";
import { Trees } from "../stage/trees.tsx";
import { list, nameOf, placeName, shortName } from "../words.ts";
import type { Act } from "../world/act.ts";
import { type Experiment, endOf } from "../world/experiment.ts";
import { newsInWords } from "../world/opinions.ts";
import { lab } from "./lab.ts";
import { signsInWords } from "./signs.ts";
import { whoAnswered } from "./who-answered.ts";

/** There is room for so many lines below the picture, and below trees. Signs to explain need some of them. */
const LINES_MAX = 6;
const LINES_WITH_TREES = 2;

/** What the visitor has chosen on the stage, and what can be done with it. */
export function Inspector() {
  const { visit } = lab;
  const selection = lab.selection.value;
  const panel = useRef<HTMLElement>(null);
  useEffect(() => {
    if (selection !== undefined) keepPictureInView(panel.current);
  }, [selection]);
  if (visit === undefined || lab.isCurtained) return <section class="inspector" />;
  const { experiment, view } = visit;
  const { keys, showsOpinions = false, showsTrees = false } = view;
  const key = keys[0] ?? "";
  const { nodes } = clusterPicture(visit, 0);
  const shown = selection?.type === "node" ? nodes.filter(({ id }) => id === selection.id) : nodes;
  const hasRoom = selection === undefined || selection.type === "node";
  const signs = showsOpinions || !hasRoom ? [] : signsInWords(shown);
  const linesMax = showsTrees ? LINES_WITH_TREES : LINES_MAX;
  const captions = (
    showsOpinions
      ? newsInWords(experiment).map((text) => ({ text, isNow: true }))
      : captionsOfStep(experiment, view)
  ).slice(-Math.max(1, linesMax - signs.length));
  return (
    <section
      class={selection === undefined ? "inspector" : "inspector chosen"}
      aria-label="What you have chosen"
      ref={panel}
    >
      {selection !== undefined && (
        <button
          type="button"
          class="link close"
          onClick={() => {
            lab.selection.value = undefined;
          }}
        >
          Close
        </button>
      )}
      {visit.isReplaying && visit.findings !== undefined && !visit.isClosed && (
        <p class="hint">
          {lab.isMoment.value
            ? "That was the moment. The picture stands still, until you choose something."
            : "This is the past. If you change something here, a new story begins."}{" "}
          <button type="button" class="link" onClick={() => void lab.goTo(visit.recording.endMs)}>
            Return to the end
          </button>
        </p>
      )}
      {selection !== undefined && (
        <fieldset disabled={visit.isClosed}>
          {selection.type === "node" && <Machine id={selection.id} />}
          {selection.type === "client" &&
            (key === "" ? <Operator id={selection.id} /> : <Client id={selection.id} />)}
          {selection.type === "message" && <Carried number={selection.number} />}
        </fieldset>
      )}
      {selection === undefined && showsTrees && (
        <>
          <p class="hint">
            Each machine has a tree of checksums. The dots at the bottom are recipes. Where the
            machines differ, the way down to the recipe is yellow.
          </p>
          <Trees
            trees={experiment
              .primaries(key)
              .map((node) => ({ node, tree: experiment.scenario.tree(node, key) }))
              .filter(({ tree }) => tree.levels.at(-1)!.length > 0)}
          />
        </>
      )}
      {showsOpinions && <OpinionsKey />}
      {selection === undefined && captions.length > 0 && (
        <ol class="captions">
          {captions.map(({ text, isNow }) => (
            <li key={text} class={isNow ? "now" : ""}>
              {text}
            </li>
          ))}
        </ol>
      )}
      {selection === undefined && captions.length === 0 && !showsTrees && !visit.isClosed && (
        <p class="hint">
          Choose a wire to cut it, or a machine to look into it or to stop it.
          {experiment.homes.size > 0 && " Choose a person to let them read and write."}
        </p>
      )}
      {signs.length > 0 && <p class="hint">{signs.join(" ")}</p>}
      <p class="notice" role="status">
        {lab.notice.value}
      </p>
    </section>
  );
}

/** On a small screen, what is chosen lies over the end of the page. The picture then moves to the top, above it. */
function keepPictureInView(panel: HTMLElement | null): void {
  const picture = panel?.previousElementSibling?.getBoundingClientRect();
  if (panel && picture && panel.getBoundingClientRect().top < picture.bottom) {
    scrollBy(0, picture.top);
  }
}

/** What was opened at the lower edge of the panel comes into view. */
function showWhole({ currentTarget }: { readonly currentTarget: HTMLDetailsElement }): void {
  if (currentTarget.open) currentTarget.scrollIntoView({ block: "nearest" });
}

/** What the names on the machines mean. */
function OpinionsKey() {
  return (
    <p class="key">
      On each machine: <span class="alive">hears it</span>{" "}
      <span class="indirect">only through others</span> <span class="suspected">suspects it</span>{" "}
      <span class="dead">has given it up</span>
    </p>
  );
}

function Carried({ number }: { number: number }) {
  const { experiment } = lab.visit!;
  const message = experiment.observed.message(number);
  if (message === undefined || message.carrier.state !== "underWay") {
    return <p class="hint">This message has arrived, or was lost.</p>;
  }
  const { from, to, carrier } = message;
  const sentMs = experiment.elapsedAt(carrier.sentMs);
  const takesMs = carrier.dueMs - carrier.sentMs;
  const isCaught = experiment.isCaught(message);
  return (
    <>
      <p>{captionOf(experiment, message)}</p>
      <p class="hint">
        Sent at {(sentMs / 1_000).toFixed(2)} s. The way from {from} to {to} takes{" "}
        {Math.round(takesMs)} ms.
      </p>
      <p class="acts">
        <button
          type="button"
          onClick={() =>
            void lab.do(
              { type: isCaught ? "let" : "catch", message: number },
              isCaught
                ? "It goes on."
                : "It waits, and with it all that follows on its connection.",
            )
          }
        >
          {isCaught ? "Let it go" : "Hold it back"}
        </button>
      </p>
    </>
  );
}

function Machine({ id }: { id: string }) {
  const { experiment } = lab.visit!;
  const machine = experiment.scenario.machine(id);
  const rows = experiment.scenario.stored(id);
  return (
    <div class="machine">
      <div>
        <h2>Machine {id}</h2>
        <p class="acts">
          {deedsFor(machine, id).map(({ label, act, notice, isImpossible }) => (
            <button
              type="button"
              key={act.type}
              disabled={isImpossible}
              onClick={() => void lab.do(act, notice)}
            >
              {label}
            </button>
          ))}
        </p>
      </div>
      {rows.length === 0 ? (
        <p class="hint">Its disk is empty.</p>
      ) : (
        <div>
          <table>
            <thead>
              <tr>
                <th>key</th>
                <th>value</th>
                <th>write</th>
                <th>copy</th>
              </tr>
            </thead>
            <tbody>{rows.flatMap((row) => linesOf(experiment, row))}</tbody>
          </table>
          <details class="hint" onToggle={showWhole}>
            <summary>What does this table say?</summary>
            Each write has a name, and you see its beginning. The same name on two machines stands
            for copies of one write. A copy “for n1” waits here until n1 can be reached. “Deleted”
            is a write as well, so that no old copy comes back.
          </details>
        </div>
      )}
      <Wires of={id} />
    </div>
  );
}

/** The wires of a machine, for whoever cannot hit them in the picture. */
function Wires({ of }: { of: string }) {
  const { experiment } = lab.visit!;
  const guests = [...experiment.homes].filter(([, home]) => home === of).map(([client]) => client);
  return (
    <p class="acts wires">
      Cut the wire to
      {[...experiment.nodes.filter((id) => id !== of), ...guests].map((end) => {
        const isCut = experiment.wires.isCut(of, end) || experiment.wires.isCut(end, of);
        return (
          <button
            type="button"
            key={end}
            aria-label={`${isCut ? "Mend" : "Cut"} the wire to ${placeName(end)}`}
            aria-pressed={isCut}
            onClick={() => void lab.useWire(of, end)}
          >
            {placeName(end)}
          </button>
        );
      })}
    </p>
  );
}

/** The only wire of a person. */
function WireOf({ client }: { client: string }) {
  const { experiment } = lab.visit!;
  const home = experiment.homes.get(client)!;
  const isCut = experiment.wires.isCut(client, home) || experiment.wires.isCut(home, client);
  return (
    <button type="button" onClick={() => void lab.useWire(client, home)}>
      {isCut ? "Mend" : "Cut"} the wire to {home}
    </button>
  );
}

const SLOW_COMMIT_MS = 1_200;
const COMMIT_MS = 2;
const SLOW_CLOCK_MS = -2_000;

interface Deed {
  readonly label: string;
  readonly act: Act;
  readonly notice: string;
  readonly isImpossible?: boolean;
}

/** What a visitor can do to a machine as it is now. Each deed keeps its place, so that no click hits another one. */
function deedsFor(
  { isPaused, isRunning, disk, clock }: ReturnType<Experiment["scenario"]["machine"]>,
  node: string,
): Deed[] {
  const isSlow = disk.commitMs >= SLOW_COMMIT_MS;
  const isWrong = clock.offsetMs !== 0;
  return [
    isRunning
      ? {
          label: "Switch it off",
          act: { type: "kill", node },
          notice: `${node} is off. The others notice at once, because its connections end.`,
        }
      : { label: "Switch it on", act: { type: "start", node }, notice: `${node} starts.` },
    {
      label: "Pull the plug",
      act: { type: "unplug", node },
      notice: `${node} has no power. The others have to find out.`,
      isImpossible: !isRunning,
    },
    isPaused
      ? {
          label: "Wake it",
          act: { type: "resume", node },
          notice: `${node} goes on where it stopped.`,
        }
      : {
          label: "Put it to sleep",
          act: { type: "pause", node },
          notice: `${node} stands still. Nobody was told.`,
          isImpossible: !isRunning,
        },
    {
      label: "Burn the disk",
      act: { type: "burn", node },
      notice: `The disk of ${node} is lost.`,
    },
    {
      label: isSlow ? "Repair the disk" : "Slow the disk",
      act: { type: "disk", node, ms: isSlow ? COMMIT_MS : SLOW_COMMIT_MS },
      notice: `A write takes the disk of ${node} ${isSlow ? "2 ms" : "a second and more"} now.`,
    },
    {
      label: isWrong ? "Set the clock right" : "Turn the clock back",
      act: { type: "clock", node, ms: isWrong ? 0 : SLOW_CLOCK_MS },
      notice: `The clock of ${node} is ${isWrong ? "right" : "two seconds slow"} now.`,
    },
  ];
}

function linesOf(experiment: Experiment, { key, versions, hintFor }: StoredKey) {
  return versions.map((version) => (
    <tr key={`${key} ${version.operation} ${hintFor}`}>
      <td>{key}</td>
      <td>
        {!version.isDeleted
          ? experiment.valueOf(version)
          : experiment.kindOf(key) === "set"
            ? "empty"
            : "deleted"}
      </td>
      <td>{shortName(version.operation)}</td>
      <td>{hintFor.length === 0 ? "its own" : `for ${list(hintFor)}`}</td>
    </tr>
  ));
}

function OwnWords({ reason }: { reason: string }) {
  return (
    <details onToggle={showWhole}>
      <summary>In the store’s own words</summary>
      {reason}
    </details>
  );
}

/** A person who decides which machines keep data. */
function Operator({ id }: { id: string }) {
  const { experiment } = lab.visit!;
  const owners = new Set(experiment.scenario.cluster.ring.record.owners.map((owner) => owner.id));
  const free = experiment.nodes.filter((node) => !owners.has(node));
  const order = experiment.orders.findLast(({ client }) => client === id);
  const name = nameOf(id);
  return (
    <>
      <h2>{name}</h2>
      <p>
        {free.length === 0
          ? "All machines keep data already."
          : `${name} can order ${experiment.homes.get(id)} to add a machine to those that keep data.`}
      </p>
      <p class="acts">
        {free.map((node) => (
          <button
            type="button"
            key={node}
            onClick={() => void lab.do({ type: "order", client: id, node })}
          >
            Add {node}
          </button>
        ))}
        <WireOf client={id} />
      </p>
      {order?.outcome !== undefined && order.beganMs >= lab.sinceMs && (
        <div class="answered">
          The order to add {order.node} was {endOf(order)}.
          {order.outcome !== "done" && <OwnWords reason={order.outcome} />}
        </div>
      )}
    </>
  );
}

function Client({ id }: { id: string }) {
  const { experiment } = lab.visit!;
  const { keys } = lab.visit!.view;
  const [chosen, setKey] = useState("");
  const key = keys.includes(chosen) ? chosen : keys[0]!;
  const kind = experiment.kindOf(key);
  const [value, setValue] = useState("new");
  const [copies, setCopies] = useState(2);
  const [strict, setStrict] = useState(false);
  const name = nameOf(id);
  const call = experiment.calls.findLast((each) => each.client === id);
  const lastPut = experiment.calls.findLast((each) => each.client === id && each.kind === "put");
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        const of = { client: id, key };
        if (kind === "set") void lab.do({ type: "add", ...of, item: value });
        else if (kind === "counter") void lab.do({ type: "increment", ...of, by: 1 });
        else void lab.do({ type: "put", ...of, value, w: copies, strict, isBlind: false });
      }}
    >
      <h2>{name}</h2>
      <label>
        asks{" "}
        <select
          value={experiment.homes.get(id)}
          onChange={(event) =>
            void lab.do({ type: "move", client: id, node: event.currentTarget.value })
          }
        >
          {experiment.nodes.map((node) => (
            <option key={node}>{node}</option>
          ))}
        </select>
      </label>
      <label>
        about{" "}
        <select value={key} onChange={(event) => setKey(event.currentTarget.value)}>
          {keys.map((each) => (
            <option key={each}>{each}</option>
          ))}
        </select>
      </label>
      {kind !== "counter" && (
        <label>
          {kind === "set" ? "adds or takes out" : "writes"}{" "}
          <input
            value={value}
            maxLength={40}
            size={10}
            required
            onInput={(event) => setValue(event.currentTarget.value)}
          />
        </label>
      )}
      {kind === undefined && (
        <>
          <label>
            waits for{" "}
            <select
              value={copies}
              onChange={(event) => setCopies(Number(event.currentTarget.value))}
            >
              {[1, 2, 3]
                .filter((count) => count >= (experiment.settings.wMin ?? 1))
                .map((count) => (
                  <option key={count} value={count}>
                    {count} {count === 1 ? "machine" : "machines"}
                  </option>
                ))}
            </select>
          </label>
          <label>
            <input
              type="checkbox"
              checked={strict}
              onChange={(event) => setStrict(event.currentTarget.checked)}
            />{" "}
            only the three machines that keep it may answer
          </label>
        </>
      )}
      <p class="acts">
        <button type="submit">
          {kind === "set" ? "Add" : kind === "counter" ? "Count one more" : "Write"}
        </button>
        {kind === "set" && (
          <button
            type="button"
            onClick={() => void lab.do({ type: "remove", client: id, key, item: value })}
          >
            Take out
          </button>
        )}
        <button
          type="button"
          onClick={() =>
            void lab.do({
              type: "get",
              client: id,
              key,
              r: kind === undefined ? copies : 0,
              strict: kind === undefined && strict,
              isMonotonic: false,
            })
          }
        >
          Read
        </button>
        <button type="button" onClick={() => void lab.do({ type: "delete", client: id, key })}>
          Delete
        </button>
        {keys.includes(lastPut?.key ?? "") && (
          <button type="button" onClick={() => void lab.do({ type: "retry", client: id })}>
            Send the last write again
          </button>
        )}
        <WireOf client={id} />
      </p>
      {call?.told !== undefined && call.beganMs >= lab.sinceMs && (
        <div class="answered">
          {whoAnswered(experiment, call)}
          {call.told.reason !== undefined && <OwnWords reason={call.told.reason} />}
        </div>
      )}
    </form>
  );
}
