import {
  eventsAbout,
  type LoggedEvent,
  RECORDING_FORMAT,
  type RecordedViolation,
  type Recording,
} from "@coterie/simulator/recording";
import { computed, signal } from "@preact/signals";
import type { Selection } from "../stage/cluster-picture.ts";
import { momentAt, momentsOf } from "./moments.ts";
import { type Flight, flightsOf, type View } from "./run-picture.ts";

/** Seconds of the visitor between two moments. */
const MOMENT_SECONDS = 0.5;
/** Longer pauses, such as those of a page in the background, do not count as time. */
const FRAME_SECONDS_MAX = 0.1;
/** Where time stands still, messages are seen on their way. */
const HALFWAY = 0.5;
const SPEEDS = [1, 4, 16] as const;

/** A recorded run, and which key and moment of it the page shows. */
class Run {
  readonly recording = signal<Recording | undefined>(undefined);
  readonly failure = signal("");
  readonly key = signal("");
  readonly position = signal(0);
  readonly isRunning = signal(false);
  readonly speed = signal<number>(SPEEDS[0]);
  readonly selection = signal<Selection | undefined>(undefined);
  readonly #wantsNoMovement = matchMedia("(prefers-reduced-motion: reduce)");

  readonly keys = computed(() => {
    const messages = this.recording.value?.messages ?? [];
    return [...new Set(messages.map(({ key }) => key))].sort();
  });

  readonly moments = computed((): readonly number[] => {
    const recording = this.recording.value;
    return recording === undefined ? [] : momentsOf(recording, this.key.value);
  });

  readonly #flights = computed((): readonly Flight[] => {
    const recording = this.recording.value;
    return recording === undefined ? [] : flightsOf(recording, this.key.value, this.moments.value);
  });

  readonly events = computed((): readonly LoggedEvent[] => {
    const recording = this.recording.value;
    return recording === undefined ? [] : eventsAbout(recording.log, this.key.value);
  });

  readonly violation = signal<RecordedViolation | undefined>(undefined);

  /** The operations that the chosen violation is about. */
  readonly marked = computed(
    (): ReadonlySet<string> =>
      // biome-ignore lint/plugin: this finds ids, whatever the sentence says
      new Set(this.violation.value?.detail.match(/\b[0-9a-f]{32}\b/g) ?? []),
  );

  get view(): View | undefined {
    const recording = this.recording.value;
    if (recording === undefined) return undefined;
    return {
      recording,
      key: this.key.value,
      moments: this.moments.value,
      flights: this.#flights.value,
      position: this.position.value,
      marked: this.marked.value,
    };
  }

  /** Opens the text of a file that `coterie simulate` has written. */
  open(text: string): void {
    const recording = parsed(text);
    if (recording === undefined) {
      this.failure.value = `This is no run that this page can show. It opens files that “coterie simulate” writes.`;
      return;
    }
    this.failure.value = "";
    this.recording.value = recording;
    const [first] = recording.violations;
    if (first === undefined) this.show(this.keys.value[0] ?? "");
    else this.look(first);
  }

  /** Shows a violation. If it names no key, its operation does, or the key in its sentence. */
  look(violation: RecordedViolation): void {
    this.violation.value = violation;
    const call = this.recording.value!.calls.find(({ operations }) =>
      operations.some((operation) => this.marked.value.has(operation)),
    );
    // biome-ignore lint/plugin: this finds keys, whatever the sentence says
    const words = violation.detail.split(/\W+/);
    const { keys } = this;
    const key = violation.key ?? call?.key ?? keys.value.find((each) => words.includes(each));
    this.show(key ?? keys.value[0] ?? "");
  }

  /** Shows a key, from the moment on at which the operation begins that the violation is about. */
  show(key: string): void {
    this.pause();
    this.key.value = key;
    const isFirst = ({ what }: LoggedEvent): boolean =>
      [...this.marked.value].some((operation) => what.includes(operation));
    const beganMs = this.events.value.find(isFirst)?.atMs;
    this.goToTime(beganMs ?? this.violation.value?.atMs ?? 0);
  }

  goTo(position: number): void {
    this.pause();
    this.position.value = Math.max(0, Math.min(this.moments.value.length - 1, position)) + HALFWAY;
  }

  goToTime(atMs: number): void {
    this.goTo(momentAt(this.moments.value, atMs));
  }

  pause(): void {
    this.isRunning.value = false;
  }

  play(): void {
    if (this.isRunning.value) return;
    const last = this.moments.value.length - 1 + HALFWAY;
    if (this.position.value >= last) this.position.value = 0;
    this.isRunning.value = true;
    let position = this.position.value;
    let beforeMs: number | undefined;
    const onFrame = (frameMs: number): void => {
      if (!this.isRunning.value) return;
      const seconds = Math.min(FRAME_SECONDS_MAX, (frameMs - (beforeMs ?? frameMs)) / 1_000);
      beforeMs = frameMs;
      position = Math.min(last, position + (seconds / MOMENT_SECONDS) * this.speed.value);
      this.position.value = this.#wantsNoMovement.matches ? Math.floor(position) : position;
      if (position >= last) this.pause();
      else requestAnimationFrame(onFrame);
    };
    requestAnimationFrame(onFrame);
  }

  faster(by: 1 | -1): void {
    const at = SPEEDS.indexOf(this.speed.value as (typeof SPEEDS)[number]) + by;
    this.speed.value = SPEEDS[Math.max(0, Math.min(SPEEDS.length - 1, at))]!;
  }
}

function parsed(text: string): Recording | undefined {
  try {
    const value: unknown = JSON.parse(text);
    const isRun =
      typeof value === "object" &&
      value !== null &&
      "format" in value &&
      value.format === RECORDING_FORMAT;
    return isRun ? (value as Recording) : undefined;
  } catch {
    return undefined;
  }
}

export const run = new Run();
