// A program that uses the SDK without care, and the checks of what the SDK tells it.
import { AsyncLocalStorage } from "node:async_hooks";
import { CoterieError, type Store } from "@coterie/client/core";
import { below, pick, randomBytes, type SeededRandom, toHex } from "@coterie/core";
import { SdkProcess } from "../../src/clients/sdk-process.ts";
import type { Scenario } from "../../src/scenario/scenario.ts";
import { type Given, type Site, WRITING_CALLS, type WritingCall } from "./writing-calls.ts";

/** How late a call may end after its timeout, its signal or `close`. */
const SLACK_MS = 20;
/** When the program gives up a call that has no other end. */
const PATIENCE_MS = 20_000;
const OWN_ERROR = new RangeError("thrown by the program");

/** One process of the program. */
class App {
  readonly sdk: SdkProcess;
  readonly name: string;
  /** Resolves when its store is closed. */
  readonly closed: Promise<void>;
  close = (): void => {};
  /** How long it was frozen, with a freeze that has begun. */
  frozenMs = 0;

  constructor(name: string, sdk: SdkProcess) {
    this.name = name;
    this.sdk = sdk;
    this.closed = new Promise((resolve) => {
      this.close = () => resolve(sdk.store.close());
    });
  }
}

/** The program's processes in one cluster, the faults between them, and what has gone wrong. */
export class CarelessProgram {
  readonly violations: string[] = [];
  /** How many calls have ended in each way, to show that a run has tried something. */
  readonly ends = { done: 0, refused: 0, inDoubt: 0, cannotTell: 0, thrown: 0 };
  readonly scenario: Scenario;
  readonly random: SeededRandom;
  /** A careful process, whose network has no faults. */
  readonly observer: Store;
  readonly #apps: App[] = [];
  #started = 0;
  #isCalm = false;

  private constructor(scenario: Scenario, observer: Store) {
    this.scenario = scenario;
    this.random = scenario.world.random.fork();
    this.observer = observer;
  }

  /** Makes each writing call `times` times, all at once. */
  static async run(scenario: Scenario, times: number): Promise<CarelessProgram> {
    const { world, cluster } = scenario;
    const storeOptions = { timeoutMs: 30_000 };
    const where = { world, cluster, random: world.random, storeOptions };
    const { store } = await SdkProcess.start({ name: "observer", ...where });
    const program = new CarelessProgram(scenario, store);
    await world.until(program.#run(times), 600_000);
    return program;
  }

  /** One of the two processes. */
  app(which: number): App {
    return this.#apps[which % 2]!;
  }

  async #run(times: number): Promise<void> {
    const trials = Object.entries(WRITING_CALLS).flatMap(([name, call], i) =>
      Array.from({ length: times }, (_, n) => new Trial(this, name, call, `key-${i}-${n}`)),
    );
    for (const trial of trials) await trial.prepare();
    this.#apps.push(await this.#start(), await this.#start());
    const disturbed = [0, 1].map((which) => this.#disturb(which));
    await Promise.all(trials.map((trial) => trial.run()));
    this.#isCalm = true;
    await Promise.all(disturbed);
    // Requests that were held back arrive.
    await this.scenario.world.sleep(3_000);
    await Promise.all(trials.map((trial) => trial.judge()));
    for (const app of this.#apps) app.close();
  }

  async #start(): Promise<App> {
    const { random } = this;
    const { world, cluster } = this.scenario;
    const name = `app${this.#started++}`;
    const sdk = new SdkProcess({
      ...{ name, world, cluster, random },
      errorMs: pick(random, [0, 0, -1_800_000, 1_800_000]),
      inFlightMax: pick(random, [4, 1_024, 1_024]),
      ports: { asyncStorage: new AsyncLocalStorage(), tableSize: pick(random, [2, 10_000]) },
      storeOptions: { callsMax: pick(random, [4, 4_096, 4_096, 4_096]) },
    });
    await sdk.store.ready(10_000);
    return new App(name, sdk);
  }

  /** Holds back the messages of a process, freezes it, or closes its store and starts another one. */
  async #disturb(which: number): Promise<void> {
    const { random } = this;
    const { world } = this.scenario;
    while (!this.#isCalm) {
      await world.sleep(below(random, pick(random, [30, 600])));
      const app = this.app(which);
      const ms = below(random, 1_500);
      const fault = below(random, 12);
      if (fault === 0) {
        this.#apps[which] = await this.#start();
        app.close();
      } else if (fault === 1) {
        app.frozenMs += 4 * ms;
        app.sdk.process.pause();
        await world.sleep(4 * ms);
        app.sdk.process.resume();
      } else await this.holdBack(app, ms);
    }
  }

  /** Holds back all requests or all answers of a process. They arrive late, or never. */
  async holdBack({ name }: App, ms: number): Promise<void> {
    const { world, cluster } = this.scenario;
    const isRequests = below(this.random, 2) === 0;
    const routes = cluster.nodes.map(({ clientAddress: node }): [string, string] =>
      isRequests ? [name, node] : [node, name],
    );
    for (const route of routes) world.network.hold(...route);
    await world.sleep(ms);
    if (below(this.random, 4) === 0) for (const route of routes) world.network.break(...route);
    for (const route of routes) world.network.release(...route);
  }
}

type End = keyof CarelessProgram["ends"];

/** One operation: a first call, and the calls that repeat it with its operation id. */
class Trial {
  readonly #program: CarelessProgram;
  readonly #name: string;
  readonly #writing: WritingCall;
  readonly #observed: Site;
  /** For the message of a violation. */
  readonly #story: string[] = [];
  #prepared: unknown;
  #operationId: string | undefined;
  #which: number;
  /** The effects that the observer has counted and written over. */
  #effects = 0;
  #wasOverwritten = false;
  #hasSucceeded = false;
  /** Whether the last word of the SDK is that the operation may have taken effect. */
  #mayBeDone = false;

  constructor(program: CarelessProgram, name: string, writing: WritingCall, key: string) {
    this.#program = program;
    this.#name = name;
    this.#writing = writing;
    const group = writing.needsGroup || below(program.random, 3) === 0 ? key : undefined;
    this.#observed = { store: program.observer, key, group };
    this.#which = below(program.random, 2);
  }

  async prepare(): Promise<void> {
    this.#prepared = await this.#writing.stage.prepare(this.#observed);
  }

  async run(): Promise<void> {
    const { random, scenario } = this.#program;
    const { ids, stage } = this.#writing;
    await scenario.world.sleep(below(random, 3_000));
    const isOwnId = ids === "own" && below(random, 4) === 0;
    if (isOwnId) this.#operationId = toHex(randomBytes(random, 16));
    await this.#call(this.#which, isOwnId);
    for (let rounds = below(random, 5); rounds > 0; rounds--) {
      const isRepeatable = ids !== undefined && this.#operationId !== undefined;
      if (!isRepeatable && this.#mayBeDone) return;
      await scenario.world.sleep(below(random, pick(random, [1, 2_000])));
      // Now and then, more often than a linearizable key remembers.
      for (let n = pick(random, [0, 1, 1, 1, 10]); n > 0 && stage.overwrite && isRepeatable; n--) {
        this.#effects += await stage.overwrite(this.#observed);
        this.#wasOverwritten = true;
        if (n === 1) this.#story.push(`overwritten after ${this.#effects} effects`);
      }
      // A store that has seen an operation fail cannot know that another one has carried it out since.
      if (this.#mayBeDone && below(random, 4) === 0) this.#which++;
      const atOnce = isRepeatable ? pick(random, [1, 2, 3]) : 1;
      await Promise.all(Array.from({ length: atOnce }, () => this.#call(this.#which)));
    }
  }

  async judge(): Promise<void> {
    const { stage } = this.#writing;
    const effects = this.#effects + (await stage.count(this.#observed));
    if (effects > 1) this.#report(`it has taken effect ${effects} times`);
    if (effects > 0 && !this.#mayBeDone) this.#report("it has taken effect, and was denied");
    const isCounted = stage.isExact || !this.#wasOverwritten;
    if (effects === 0 && this.#hasSucceeded && isCounted && this.#writing.steps !== Infinity)
      this.#report("it has succeeded without an effect");
    if (this.#writing.ids === undefined) return;
    // No call that has hung holds up a later one.
    const site = { ...this.#observed, store: this.#program.app(this.#which).sdk.store };
    const given = { timeoutMs: 10_000, signal: new AbortController().signal };
    const failure = await Promise.race([
      this.#writing.call(site, given, this.#prepared).then(
        () => undefined,
        (error) => (["VERSION_MISMATCH", "OVERLOADED"].includes(error.code) ? undefined : error),
      ),
      this.#program.scenario.world.sleep(PATIENCE_MS).then(() => "it hangs"),
    ]);
    if (failure !== undefined) this.#report(`a later call fails without a fault: ${failure}`);
  }

  async #call(which: number, firstAttempt?: boolean): Promise<void> {
    const { random, scenario, ends } = this.#program;
    const { world } = scenario;
    const app = this.#program.app(which);
    const aborted = new AbortController();
    const given: Given = {
      timeoutMs: pick(random, [200, 200, 600, 3_000]),
      signal: aborted.signal,
      ...(this.#writing.ids && { operationId: this.#operationId, firstAttempt }),
    };
    const abortMs = pick(random, [
      0,
      below(random, 20),
      below(random, 500),
      ...Array(7).fill(PATIENCE_MS),
    ]);
    if (abortMs === 0) aborted.abort();
    const timer = app.sdk.process.after(abortMs, () => aborted.abort());
    const beganMs = world.time.monotonicMs();
    const frozenBeforeMs = app.frozenMs - (app.sdk.process.isPaused ? 6_000 : 0);
    const wasEffective = this.#hasSucceeded || this.#effects > 0;
    const limitMs = Math.min(abortMs, given.timeoutMs * (this.#writing.steps ?? 1));

    let result: { readonly operationId?: string | undefined } | undefined;
    let end: End | undefined;
    const call = this.#writing.call(this.#site(app, given), given, this.#prepared).then(
      (value) => {
        [result, end] = [value as typeof result, "done"];
      },
      (error) => {
        [result, end] = [error, this.#endOf(error)];
      },
    );
    const late = async () => {
      const leftMs = () =>
        beganMs + limitMs + app.frozenMs - frozenBeforeMs - world.time.monotonicMs();
      while (end === undefined && leftMs() > 0) await world.sleep(leftMs() + 1);
    };
    await Promise.race([
      call,
      Promise.race([late(), app.closed]).then(() => world.sleep(SLACK_MS)),
    ]);
    timer.cancel();

    const how = `${app.name} ${given.operationId ?? ""} (timeout ${given.timeoutMs}, abort ${abortMs})`;
    this.#story.push(`${how}: ${end}${result instanceof Error ? ` ${result.message}` : ""}`);
    if (end === undefined) {
      this.#report("a call outlasts its timeout, its signal or close");
      this.#mayBeDone = true;
      this.#operationId = undefined;
      return;
    }
    ends[end]++;
    this.#operationId ??= result?.operationId;
    this.#hasSucceeded ||= end === "done";
    if (end === "refused" && wasEffective) this.#report("a repeat denies what has taken effect");
    if (end !== "thrown") this.#mayBeDone = this.#hasSucceeded || end !== "refused";
  }

  #endOf(error: unknown): End {
    if (error === OWN_ERROR) return "thrown";
    if (!(error instanceof CoterieError)) throw error;
    if (!error.inDoubt) return "refused";
    return error.code === "IN_DOUBT" && !error.retryable ? "cannotTell" : "inDoubt";
  }

  /** The program's own code is quick, slow or hangs. Its function may also throw, or nest a call. */
  #site(app: App, { timeoutMs, signal }: Given): Site {
    const { store, process } = app.sdk;
    const { random } = this.#program;
    const site = { ...this.#observed, store };
    const slow = () => new Promise<void>((resolve) => process.after(below(random, 300), resolve));
    const hang = () => new Promise<void>(() => {});
    const quick = async () => {};
    const nest = async () => {
      const inner = { ...site, key: `${site.key} inner` };
      await this.#writing.call(inner, { timeoutMs, signal }, undefined).catch(() => {});
    };
    // So the write that follows the function is lost, or its answer is.
    const stall = async () => void this.#program.holdBack(app, timeoutMs + 50);
    const thrown = () => Promise.reject(OWN_ERROR);
    return {
      ...site,
      inFunction: () => pick(random, [quick, quick, slow, hang, nest, stall, stall, thrown])(),
      inSchema: below(random, 5) === 0 ? () => pick(random, [quick, slow, hang])() : undefined,
    };
  }

  #report(what: string): void {
    this.#program.violations.push([`${this.#name}: ${what}`, ...this.#story].join("\n    "));
  }
}
