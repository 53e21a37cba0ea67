import { batch, signal } from "@preact/signals";
import { scenes } from "../scenes/index.ts";
import type { Finding, Scene } from "../scenes/scene.ts";
import type { Selection } from "../stage/cluster-picture.ts";
import { placeName } from "../words.ts";
import type { VisitorAct } from "../world/act.ts";
import { isMoving, Tempo } from "../world/tempo.ts";
import { decodeAddress, encodeAddress, type LabAddress } from "./address.ts";
import { Visit } from "./visit.ts";

/** Longer pauses, such as those of a page in the background, do not count as time. */
const FRAME_SECONDS_MAX = 0.1;
const SPEEDS = [0.3, 1, 3] as const;

/** What the controls of the page do. It lets the time of a visit pass in frames, and keeps the address up to date. */
class Lab {
  readonly scene = signal<Scene>(scenes[0]!);
  readonly isRunning = signal(false);
  readonly speed = signal(1);
  readonly bet = signal<number | undefined>(undefined);
  /** A moment was watched again, and its last picture is still there. */
  readonly isMoment = signal(false);
  /** The moment to which the visitor has moved the slider, until the cluster is there. */
  readonly wantedMs = signal<number | undefined>(undefined);
  readonly selection = signal<Selection | undefined>(undefined);
  /** The last thing that happened, for screen readers and for the line below the stage. */
  readonly notice = signal("");
  /** The visitor has last chosen or done something then. What people were told before is no answer to that. */
  sinceMs = 0;
  /** The part of a millisecond that has passed since the last whole one, for smooth movement. */
  fraction = 0;
  #visit: Visit | undefined;
  /** Changes with each picture. A visit is no signal, so views read this to be drawn again. */
  readonly #frame = signal(0);
  #entries = 0;
  #runs = 0;
  readonly #wantsNoMovement = matchMedia("(prefers-reduced-motion: reduce)");
  #tempo = new Tempo(false);
  /** The last thing that a visit was asked to do. A visit does one thing at a time. */
  #busy: Promise<void> = Promise.resolve();
  /** Time stops here. */
  #stopMs = Number.POSITIVE_INFINITY;

  /** Undefined while a cluster is founded. A view that reads this is drawn again with each picture. */
  get visit(): Visit | undefined {
    this.#frame.value;
    return this.#visit;
  }

  /** Whether the visitor sees only what clients see. */
  get isCurtained(): boolean {
    // Once the curtain was lifted it stays so, also on the way back.
    return (this.visit?.stepsMs.length ?? 0) < (this.scene.value.curtainUntilStep ?? 0);
  }

  /** Shows what the address asks for, or the first scene. */
  async open(hash: string): Promise<void> {
    const wanted = decodeAddress(hash);
    const address = wanted ?? beginningOf(scenes[0]!, undefined);
    await this.#show(address, () => Visit.open(address));
    if (wanted === undefined && hash.length > 1) {
      this.notice.value = "This link could not be read, so here is the beginning.";
    }
  }

  /** Goes to the beginning of a scene. */
  enter(scene: Scene, bet?: number): Promise<void> {
    this.#keepForBack();
    return this.open(encodeAddress(beginningOf(scene, bet)));
  }

  restart(): Promise<void> {
    return this.enter(this.scene.value, this.bet.value);
  }

  /** Goes to the end of the scene as it runs without any change, or plays the last step of its twin. */
  showUnchanged(story: "first" | "twin"): Promise<void> {
    const scene = this.scene.value;
    this.#keepForBack();
    return this.#show({ scene, bet: this.bet.value }, async () => {
      const visit = await Visit.unchanged(scene, story);
      if (story === "twin") await visit.goTo(visit.stepsMs.at(-1)!);
      return visit;
    });
  }

  choose(bet: number): void {
    this.#keepForBack();
    this.bet.value = bet;
    void this.#change(() => {});
  }

  /** Chooses something on the stage, or nothing if it was chosen already. */
  select(selection: Selection, isSelected: boolean): void {
    this.sinceMs = this.#visit?.experiment.elapsedMs ?? 0;
    this.notice.value = "";
    this.selection.value = isSelected ? undefined : selection;
    if (selection.type !== "message") void this.#leaveMoment();
  }

  /** Does what the visitor wants, and lets time pass until it is answered or noticed. */
  do(act: VisitorAct, notice = ""): Promise<void> {
    return this.#change(async (visit) => {
      if (!visit.allows(act)) return;
      if (visit.isReplaying) this.#keepForBack();
      this.sinceMs = visit.experiment.elapsedMs;
      this.#stopMs = Number.POSITIVE_INFINITY;
      this.isMoment.value = false;
      await visit.do(act);
      this.notice.value = notice;
      // Whoever holds a message back or lets it go has stopped time for that.
      if (visit.isPlaying && !("message" in act)) this.run();
    });
  }

  /** Cuts a wire, or mends it if it is cut. */
  async useWire(from: string, to: string): Promise<void> {
    await this.#leaveMoment();
    const wires = this.#visit?.experiment.wires;
    if (wires === undefined) return;
    const isCut = wires.isCut(from, to) || wires.isCut(to, from);
    await this.do(
      { type: isCut ? "mend" : "cut", from, to },
      `The wire between ${placeName(from)} and ${placeName(to)} is ${isCut ? "whole again" : "cut"}.`,
    );
  }

  /** Does what a scene proposes to try. */
  async try(trial: number): Promise<void> {
    await this.#leaveMoment();
    await this.do({ type: "try", trial });
  }

  /** Lets time pass. Between two steps of an unchanged run, that begins the next step. */
  run(): void {
    if (this.#visit?.awaitsStep) {
      void this.do({ type: "next" });
      return;
    }
    if (this.isRunning.value) return;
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
      void this.#change((visit) => this.#play(visit, seconds), true).then(() =>
        requestAnimationFrame(onFrame),
      );
    };
    requestAnimationFrame(onFrame);
  }

  pause(): void {
    this.isRunning.value = false;
    void this.#change(() => {});
  }

  /** Shows a moment again. */
  async watch({ fromMs = 0, toMs = Number.POSITIVE_INFINITY }: Finding): Promise<void> {
    await this.goTo(fromMs);
    this.#stopMs = toMs;
    this.run();
  }

  /** Goes to a moment, and stops time there. */
  goTo(ms: number): Promise<void> {
    this.pause();
    return this.slideTo(ms);
  }

  /** Goes to a moment. If time is running, it goes on from there. */
  slideTo(ms: number): Promise<void> {
    batch(() => {
      this.wantedMs.value = ms;
      this.isMoment.value = false;
      this.notice.value = "";
    });
    return this.#change(async (visit) => {
      // A drag, or a key that is held down, asks for more moments than the cluster can reach.
      if (this.wantedMs.value !== ms) return;
      await visit.goTo(ms);
      if (this.wantedMs.value === ms) this.wantedMs.value = undefined;
      if (!visit.isPlaying) this.isRunning.value = false;
      this.fraction = 0;
      this.#stopMs = Number.POSITIVE_INFINITY;
    });
  }

  faster(by: 1 | -1): void {
    const at = SPEEDS.indexOf(this.speed.value as (typeof SPEEDS)[number]) + by;
    this.speed.value = SPEEDS[Math.max(0, Math.min(SPEEDS.length - 1, at))]!;
  }

  async #show(
    { scene, bet }: Pick<LabAddress, "scene" | "bet">,
    open: () => Promise<Visit>,
  ): Promise<void> {
    if (scene !== this.scene.value) scrollTo(0, 0);
    this.#visit?.close();
    this.#visit = undefined;
    this.sinceMs = 0;
    this.fraction = 0;
    this.#stopMs = Number.POSITIVE_INFINITY;
    batch(() => {
      this.scene.value = scene;
      this.bet.value = bet;
      this.selection.value = undefined;
      this.wantedMs.value = undefined;
      this.notice.value = "";
      this.isRunning.value = false;
      this.isMoment.value = false;
      this.#frame.value++;
    });
    const entry = ++this.#entries;
    const visit = await open();
    // The visitor may have gone on meanwhile, or have entered the same scene again.
    if (this.#entries !== entry) return visit.close();
    this.#visit = visit;
    await this.#change(() => {
      if (visit.isPlaying) this.run();
    });
  }

  /** Who has watched a moment again does not mean to change it. What they do next belongs to the end. */
  async #leaveMoment(): Promise<void> {
    if (this.isMoment.value) await this.goTo(this.#visit!.recording.endMs);
  }

  /** Works on the present visit when its turn has come. Then the page and its address show the result. */
  #change(work: (visit: Visit) => Promise<void> | void, isFrame = false): Promise<void> {
    const visit = this.#visit;
    this.#busy = this.#busy.then(async () => {
      if (visit === undefined || visit !== this.#visit) return;
      await work(visit);
      if (visit !== this.#visit) return;
      this.#frame.value++;
      // Browsers refuse a new address in each frame. A step that has begun goes on after a reload all the same.
      if (isFrame && this.isRunning.value) return;
      const address = encodeAddress({ ...visit.recording, bet: this.bet.value });
      if (address !== location.hash) history.replaceState(null, "", address);
    });
    return this.#busy;
  }

  /** Lets the browser's Back return to the present address. */
  #keepForBack(): void {
    history.pushState(null, "", location.hash);
  }

  async #play(visit: Visit, seconds: number): Promise<void> {
    if (!this.isRunning.value || this.wantedMs.value !== undefined) return;
    const { experiment, view } = visit;
    const isBusy = !this.isCurtained && isMoving(experiment, view);
    const ms =
      this.fraction + this.#tempo.take(seconds, isBusy) * this.speed.value * (view.haste ?? 1);
    const leftMs = this.#stopMs - experiment.elapsedMs;
    const beganMs = performance.now();
    const hasEnded = (await visit.advance(Math.floor(Math.min(ms, leftMs)))) || ms >= leftMs;
    if (visit !== this.#visit) return;
    this.#tempo.needed(performance.now() - beganMs);
    this.fraction = hasEnded ? 0 : ms % 1;
    if (hasEnded) {
      this.isRunning.value = false;
      this.#stopMs = Number.POSITIVE_INFINITY;
      this.isMoment.value = visit.isReplaying;
    }
  }
}

function beginningOf(scene: Scene, bet: number | undefined): LabAddress {
  return { scene, bet, story: "first", clicks: [], endMs: 0 };
}

export const lab = new Lab();
