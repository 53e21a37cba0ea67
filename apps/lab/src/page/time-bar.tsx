import { lab } from "./lab.ts";
import { SpeedButtons } from "./speed-buttons.tsx";

/** So many presses of an arrow key lead from the beginning to the end. */
const PRESSES = 50;
const DIRECTIONS: Readonly<Record<string, number>> = {
  ArrowLeft: -1,
  ArrowDown: -1,
  ArrowRight: 1,
  ArrowUp: 1,
};

/** Time: play, pause, speed, and the way back. */
export function TimeBar() {
  const { visit } = lab;
  const isRunning = lab.isRunning.value;
  const elapsedMs = lab.wantedMs.value ?? visit?.experiment.elapsedMs ?? 0;
  const endMs = visit?.recording.endMs ?? 0;
  const speed = lab.speed.value;
  const canPlay = visit?.isClosed
    ? visit.isPlaying
    : visit?.awaitsStep !== true || lab.bet.value !== undefined;
  // The attribute `step` would also round the moments that the slider shows.
  const onKeyDown = (event: KeyboardEvent): void => {
    const direction = DIRECTIONS[event.key];
    if (direction === undefined || event.altKey || event.metaKey) return;
    event.preventDefault();
    const toMs = elapsedMs + direction * Math.ceil(endMs / PRESSES);
    void lab.slideTo(Math.max(0, Math.min(endMs, toMs)));
  };
  return (
    <div class="time">
      <button
        type="button"
        class="play"
        disabled={visit === undefined || !canPlay}
        onClick={() => (isRunning ? lab.pause() : lab.run())}
      >
        {isRunning ? "Pause" : "Play"}
      </button>
      <div class="track">
        <input
          type="range"
          aria-label="Time"
          aria-valuetext={`${(elapsedMs / 1_000).toFixed(2)} seconds`}
          min={0}
          max={Math.max(1, endMs)}
          value={elapsedMs}
          disabled={endMs === 0}
          onKeyDown={onKeyDown}
          onInput={(event) => void lab.slideTo(Number(event.currentTarget.value))}
        />
        {visit?.stepsMs.map((atMs) => (
          <i key={atMs} style={{ left: `${(100 * atMs) / Math.max(1, endMs)}%` }} />
        ))}
      </div>
      <output>{(elapsedMs / 1_000).toFixed(2)} s</output>
      <SpeedButtons
        text={speed === 1 ? "speed" : speed < 1 ? "slow" : "quick"}
        isSlowest={speed < 1}
        isFastest={speed > 1}
        onChange={(steps) => lab.faster(steps)}
      />
    </div>
  );
}
