import { batch, signal } from "@preact/signals";
import { NOTICED_MS } from "../scenes/acts.ts";
import { scenes } from "../scenes/index.ts";
import { type Finding, type Scene, sceneAfter, type Trial } from "../scenes/scene.ts";
import type { Selection } from "../stage/cluster-picture.ts";
import { placeName } from "../words.ts";
import { type Act, type Click, takesTime } from "../world/act.ts";
import { Experiment, isCallOfClient } from "../world/experiment.ts";
import { Player } from "../world/player.ts";
import { isMoving, Tempo } from "../world/tempo.ts";
import { decodeAddress, encodeAddress } from "./address.ts";
import { endOfNewStory } from "./new-story.ts";

/** Longer pauses, such as those of a page in the background, do not count as time. */
const FRAME_SECONDS_MAX = 0.1;
const SPEEDS = [0.3, 1, 3] as const;

/** What the page shows, and what its controls do. */
class Lab {
  readonly scene = signal<Scene>(scenes[0]!);
  /** Undefined while a cluster is founded. */
  readonly player = signal<Player | undefined>(undefined);
  /** Changes with each picture. The cluster itself is no signal, so views read this to be drawn again. */
  readonly frame = signal(0);
  readonly isRunning = signal(false);
  readonly isJudging = signal(false);
  readonly speed = signal(1);
  readonly bet = signal<number | undefined>(undefined);
  /** What came out, once all steps are done. It stays, whatever the visitor does then. */
  readonly findings = signal<readonly Finding[] | undefined>(undefined);
  /** The visitor had a result, went back and changed something: steps are left to play, or this came out. */
  readonly newStory = signal<"open" | readonly string[] | undefined>(undefined);
  /** A moment was watched again, and its last picture is still there. */
  readonly isMoment = signal(false);
  /** The choice of the bet that came true, as soon as that can be seen. */
  readonly came = signal<number | undefined>(undefined);
  /** Whether the twin world is on the stage. */
  readonly isTwin = signal(false);
  readonly selection = signal<Selection | undefined>(undefined);
  /** The last thing that happened, for screen readers and for the line below the stage. */
  readonly notice = signal("");
  /** The visitor has last chosen or done something then. What people were told before is no answer to that. */
  sinceMs = 0;
  /** The part of a millisecond that has passed since the last whole one, for smooth movement. */
  fraction = 0;
  #entries = 0;
  #runs = 0;
  /** What was played until the result came. */
  #ending: Pick<Player, "clicks" | "endMs"> | undefined;
  /** The world of the scene, while its twin is on the stage. */
  #original: Player | undefined;
  readonly #wantsNoMovement = matchMedia("(prefers-reduced-motion: reduce)");
  #tempo = new Tempo(false);
  /** The last thing that a player was asked to do. A player does one thing at a time. */
  #busy: Promise<void> = Promise.resolve();
  /** Time stops here. */
  #stopMs = Number.POSITIVE_INFINITY;

  /** The player, for views that are to be drawn again with each picture. */
  get present(): Player | undefined {
    this.frame.value;
    return this.player.value;
  }

  /** The scene with what the stage shows of it now. */
  get view(): Scene {
    return sceneAfter(this.scene.value, this.present?.steps ?? 0);
  }

  /** What the address asks for, or the first scene. */
  async open(hash: string): Promise<void> {
    const wanted = decodeAddress(hash);
    if (wanted === undefined) {
      await this.enter(scenes[0]!);
      if (hash.length > 1)
        this.notice.value = "This link could not be read, so here is the beginning.";
      return;
    }
    await this.enter(wanted.scene, wanted);
  }

  async enter(
    scene: Scene,
    {
      bet,
      clicks = [],
      endMs = 0,
    }: { bet?: number | undefined; clicks?: readonly Click[]; endMs?: number } = {},
  ): Promise<void> {
    if (scene !== this.scene.value) scrollTo(0, 0);
    batch(() => {
      this.scene.value = scene;
      this.bet.value = bet;
      this.selection.value = undefined;
      this.notice.value = "";
      this.findings.value = undefined;
      this.came.value = undefined;
      this.newStory.value = undefined;
      this.isRunning.value = false;
      this.isMoment.value = false;
      this.isTwin.value = false;
    });
    this.sinceMs = 0;
    this.#original?.experiment.close();
    this.#original = undefined;
    this.player.value?.experiment.close();
    this.player.value = undefined;
    const entry = ++this.#entries;
    const experiment = await Experiment.begin(scene.settings);
    // The visitor may have gone on meanwhile, or have entered the same scene again.
    if (this.#entries !== entry) return experiment.close();
    const player = new Player(experiment);
    player.load(clicks, endMs);
    this.fraction = 0;
    this.player.value = player;
    this.#remember();
    if (player.isPlaying) this.run();
  }

  /** Plays the clicks of this world in its twin. */
  async enterTwin(): Promise<void> {
    const { twin, settings } = this.scene.value;
    const original = this.player.value;
    if (twin === undefined || original === undefined) return;
    this.pause();
    // What the visitor has tried after the result is no part of it.
    const { clicks, endMs: originalEndMs } = this.#ending ?? original;
    const steps = clicks.filter(({ act }) => act.type === "step" && act.number > 0);
    const endMs = steps[twin.steps]?.atMs ?? originalEndMs;
    const entry = ++this.#entries;
    const player = new Player(await Experiment.begin({ ...settings, ...twin.settings }));
    player.load(
      clicks.filter(({ atMs }) => atMs < endMs),
      endMs,
    );
    // The last step is what the visitor is to see.
    await player.goTo(steps[twin.steps - 1]?.atMs ?? 0);
    if (this.#entries !== entry) return player.experiment.close();
    this.#original = original;
    batch(() => {
      this.player.value = player;
      this.isTwin.value = true;
      this.selection.value = undefined;
      this.notice.value = "";
    });
    this.run();
  }

  leaveTwin(): void {
    this.pause();
    void this.#alone(async () => {
      this.player.value?.experiment.close();
      batch(() => {
        this.player.value = this.#original;
        this.isTwin.value = false;
      });
      this.#original = undefined;
    });
  }

  /** Chooses something on the stage, or nothing if it was chosen already. */
  select(selection: Selection, isSelected: boolean): void {
    this.#tellNothingOld();
    this.selection.value = isSelected ? undefined : selection;
    if (selection.type !== "message") this.#atEnd(() => {});
  }

  #tellNothingOld(): void {
    this.sinceMs = this.player.value?.experiment.elapsedMs ?? 0;
    this.notice.value = "";
  }

  /** Who has watched a moment again does not mean to change it. What they do next belongs to the end. */
  #atEnd(work: () => void): void {
    if (this.isMoment.value) void this.goTo(this.player.value!.endMs).then(work);
    else work();
  }

  /** Goes from a new story back to the end of the one that had the result. */
  async returnToResult(): Promise<void> {
    const { clicks, endMs } = this.#ending!;
    this.pause();
    await this.#alone(() => this.player.value?.playInstead(clicks, endMs));
    this.newStory.value = undefined;
    this.notice.value = "";
    this.#remember();
    this.#draw();
  }

  restart(): Promise<void> {
    return this.enter(this.scene.value, { bet: this.bet.value });
  }

  choose(bet: number): void {
    this.bet.value = bet;
    this.#remember();
  }

  beginStep(): void {
    const player = this.player.value;
    const step = player && this.scene.value.steps[player.steps];
    if (player === undefined || step === undefined || player.isPlaying) return;
    this.#tellNothingOld();
    player.begin(step.beats);
    this.#remember();
    this.run();
  }

  /** Does what the visitor wants, and lets time pass until it is answered or noticed. */
  do(act: Act, notice = ""): void {
    const player = this.player.value;
    if (player === undefined || player.verdict !== undefined) return;
    this.#tellNothingOld();
    const isCall = isCallOfClient(act);
    if (isCall && !player.isStepping) player.ask([act]);
    else if (takesTime(act)) player.doAndWait(act, NOTICED_MS);
    else player.do(act);
    this.#changed(player, notice);
    if (isCall || takesTime(act)) this.run();
  }

  /** Cuts a wire, or mends it if it is cut. */
  useWire(from: string, to: string): void {
    this.#atEnd(() => {
      const experiment = this.player.value?.experiment;
      if (experiment === undefined) return;
      const isCut = experiment.wires.isCut(from, to) || experiment.wires.isCut(to, from);
      this.do(
        { type: isCut ? "mend" : "cut", from, to },
        `The wire between ${placeName(from)} and ${placeName(to)} is ${isCut ? "whole again" : "cut"}.`,
      );
    });
  }

  /** Does what a scene proposes to try, and lets time pass. */
  try({ beats }: Trial): void {
    this.#atEnd(() => {
      const player = this.player.value;
      if (player === undefined || (player.isStepping && player.isTelling)) return;
      this.#tellNothingOld();
      player.try(beats);
      this.#changed(player, "");
      this.run();
    });
  }

  /** The visitor has changed the world. In the past, that begins a new story. */
  #changed(player: Player, notice: string): void {
    if (!this.isTwin.value && player.steps < this.scene.value.steps.length) {
      if (this.findings.value?.length === 0) this.findings.value = undefined;
      if (this.findings.value !== undefined) this.newStory.value = "open";
    }
    this.notice.value = notice;
    this.#remember();
    this.#draw();
  }

  async judge(): Promise<void> {
    this.pause();
    this.#tellNothingOld();
    this.isJudging.value = true;
    await this.#alone(() => this.player.value?.judge());
    this.isJudging.value = false;
    this.#draw();
  }

  run(): void {
    if (this.isRunning.value || this.player.value?.verdict !== undefined) return;
    this.isRunning.value = true;
    this.isMoment.value = false;
    const run = ++this.#runs;
    this.#tempo = new Tempo(this.#wantsNoMovement.matches);
    let beforeMs: number | undefined;
    const onFrame = (frameMs: number): void => {
      // Time may have been stopped and started again before this frame.
      if (!this.isRunning.value || this.#runs !== run) return;
      const seconds = Math.min(FRAME_SECONDS_MAX, (frameMs - (beforeMs ?? frameMs)) / 1_000);
      beforeMs = frameMs;
      void this.#alone(() => this.#play(seconds)).then(() => requestAnimationFrame(onFrame));
    };
    requestAnimationFrame(onFrame);
  }

  pause(): void {
    this.isRunning.value = false;
  }

  /** Shows a moment again. */
  async watch({ fromMs = 0, toMs = Number.POSITIVE_INFINITY }: Finding): Promise<void> {
    await this.goTo(fromMs);
    this.#stopMs = toMs;
    this.run();
  }

  async goTo(ms: number): Promise<void> {
    this.pause();
    this.isMoment.value = false;
    this.notice.value = "";
    await this.#alone(() => this.player.value?.goTo(ms));
    this.fraction = 0;
    this.#stopMs = Number.POSITIVE_INFINITY;
    this.#draw();
  }

  /** Goes to the moment before a step. */
  async goToStep(number: number): Promise<void> {
    const isStep = ({ act }: Click): boolean => act.type === "step" && act.number === number;
    await this.goTo(this.player.value?.clicks.find(isStep)?.atMs ?? 0);
  }

  faster(by: 1 | -1): void {
    const at = SPEEDS.indexOf(this.speed.value as (typeof SPEEDS)[number]) + by;
    this.speed.value = SPEEDS[Math.max(0, Math.min(SPEEDS.length - 1, at))]!;
  }

  /** Whether the visitor sees only what clients see. */
  get isCurtained(): boolean {
    // Once the curtain was lifted it stays so, also on the way back.
    return (this.present?.stepsEver ?? 0) < (this.scene.value.curtainUntilStep ?? 0);
  }

  #alone(work: () => Promise<void> | undefined): Promise<void> {
    this.#busy = this.#busy.then(work);
    return this.#busy;
  }

  async #play(seconds: number): Promise<void> {
    const player = this.player.value;
    if (player === undefined || !this.isRunning.value) return;
    const { haste = 1 } = this.view;
    const isBusy = !this.isCurtained && isMoving(player.experiment, this.view);
    const ms = this.fraction + this.#tempo.take(seconds, isBusy) * this.speed.value * haste;
    const leftMs = this.#stopMs - player.experiment.elapsedMs;
    const beganMs = performance.now();
    const hasEnded = (await player.advance(Math.floor(Math.min(ms, leftMs)))) || ms >= leftMs;
    this.#tempo.needed(performance.now() - beganMs);
    this.fraction = hasEnded ? 0 : ms % 1;
    if (hasEnded) {
      this.pause();
      this.#stopMs = Number.POSITIVE_INFINITY;
      this.#conclude(player);
      this.#remember();
      this.isMoment.value = player.isReplaying;
    }
    this.#draw();
  }

  /** Says who won the bet, and what came out once all steps are done. */
  #conclude(player: Player): void {
    const { steps, surprise, bet } = this.scene.value;
    if (this.isTwin.value || steps.length === 0 || player.isPlaying) return;
    const { decidedInStep = steps.length } = bet;
    if (this.findings.value === undefined && player.steps >= decidedInStep) {
      this.came.value ??= bet.outcome(player.experiment);
    }
    if (player.steps < steps.length) return;
    const findings = surprise(player.experiment);
    if (this.findings.value !== undefined) {
      // What a visitor tries after the result does not change it. What was different stands beside it.
      if (this.newStory.value === "open") {
        this.newStory.value = endOfNewStory(
          player.experiment,
          this.view,
          this.findings.value,
          findings,
        );
      }
      return;
    }
    this.came.value = bet.outcome(player.experiment);
    this.findings.value = findings ?? [];
    this.#ending = { clicks: player.clicks, endMs: player.endMs };
  }

  #draw(): void {
    this.frame.value++;
  }

  #remember(): void {
    const player = this.player.value;
    if (player === undefined || this.isTwin.value) return;
    const { clicks, endMs } = player;
    const address = encodeAddress({ scene: this.scene.value, bet: this.bet.value, clicks, endMs });
    history.replaceState(null, "", address);
  }
}

export const lab = new Lab();
