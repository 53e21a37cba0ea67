import { lab } from "../page/lab.ts";
import { speechOf } from "./picture.ts";

/** What a client sees of the store: its own calls, and no cluster. */
export function Screen() {
  const { experiment } = lab.visit!;
  const { keys } = lab.scene.value;
  const elapsedMs = experiment.elapsedMs + lab.fraction;
  return (
    <div class="screen">
      <p>Alice’s orders</p>
      <ol>
        {keys.map((key) => {
          const call = experiment.calls.find((each) => each.key === key);
          const { text, isWaiting } = speechOf(call, elapsedMs);
          const waited = call?.endMs === undefined ? undefined : call.endMs - call.beganMs;
          return (
            <li key={key} class={isWaiting ? "waiting" : ""}>
              <span>{key}</span>
              <span>
                {call === undefined
                  ? ""
                  : waited === undefined
                    ? text
                    : `${text}, after ${Math.round(waited).toLocaleString("en")} ms`}
              </span>
            </li>
          );
        })}
      </ol>
    </div>
  );
}
