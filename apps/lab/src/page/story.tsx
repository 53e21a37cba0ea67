import { useEffect, useRef } from "preact/hooks";
import { scenes } from "../scenes/index.ts";
import type { Finding, Scene } from "../scenes/scene.ts";
import { lab } from "./lab.ts";
import type { Ending } from "./visit.ts";

/** The text of a scene: its situation, the bet, one step after the other, and what came out. */
export function Story() {
  const scene = lab.scene.value;
  return (
    <article class="story" key={scene.id}>
      <h1>{scene.title}</h1>
      <p class="situation">{scene.story}</p>
      <Bet scene={scene} />
      <Progress scene={scene} />
    </article>
  );
}

/** What follows the bet. */
function Progress({ scene }: { scene: Scene }) {
  const { visit } = lab;
  if (visit === undefined || lab.bet.value === undefined) return null;
  if (scene.steps.length === 0) return <Judge />;
  if (visit.recording.story === "twin") return <TwinWorld scene={scene} />;
  const { findings, ending } = visit;
  if (findings !== undefined) return <Outcome scene={scene} findings={findings} />;
  if (ending !== undefined) return <OwnStory scene={scene} ending={ending} />;
  return (
    <>
      <Decided />
      <NextStep />
    </>
  );
}

function Bet({ scene }: { scene: Scene }) {
  const { question, choices } = scene.bet;
  const chosen = lab.bet.value;
  if (chosen !== undefined) {
    return (
      <p class="bet">
        {question} You said: <b>{choices[chosen]}.</b>
      </p>
    );
  }
  return (
    <fieldset class="bet">
      <legend>{question}</legend>
      {choices.map((choice, index) => (
        <button type="button" key={choice} onClick={() => lab.choose(index)}>
          {choice}
        </button>
      ))}
    </fieldset>
  );
}

/** The choice that came true, and who won the bet. */
function Decided() {
  const { decision, scene } = lab.visit!;
  if (decision === undefined) return null;
  const { choice } = decision;
  const verb = choice === scene.bet.choices[lab.bet.value!] ? "won" : "lost";
  return (
    <div class="decided">
      <h2>{choice ?? "This run does not decide the bet"}.</h2>
      {choice !== undefined && <p>You {verb} your bet.</p>}
    </div>
  );
}

/** Brings a part of the text into view when it changes. On a phone, the picture may lie over its beginning. */
function useInView(shown: unknown, isWanted: boolean) {
  const section = useRef<HTMLElement>(null);
  useEffect(() => {
    if (isWanted) section.current?.scrollIntoView({ block: "nearest" });
  }, [shown]);
  return section;
}

function NextStep() {
  const { step, scene, player, isPlaying } = lab.visit!;
  const section = useInView(step?.number, step?.number !== 1);
  if (step === undefined) return null;
  const isStopped = isPlaying && !lab.isRunning.value;
  return (
    <section class="step" aria-live="polite" ref={section}>
      <p class="count">
        {step.number} of {scene.steps.length}
      </p>
      <p>{step.text}</p>
      <button
        type="button"
        class="go"
        disabled={isPlaying && !isStopped}
        style={{ "--part": `${Math.round(100 * player.part)}%` }}
        onClick={() => (isStopped ? lab.run() : void lab.do({ type: "next" }))}
      >
        {isStopped ? "Play on" : step.button}
      </button>
    </section>
  );
}

/** Free play, and its end. */
function Judge() {
  const { verdict, isClosed, experiment } = lab.visit!;
  if (verdict === undefined) {
    return (
      <section class="step">
        <p>
          Choose Alice and let her write something. Then break what you like. At the end the judge
          repairs everything, and compares what is left with what Alice and Bob were told.
        </p>
        <button
          type="button"
          class="go"
          disabled={isClosed && lab.isRunning.value}
          onClick={() => (isClosed ? lab.run() : void lab.do({ type: "judge" }))}
        >
          {!isClosed ? "Ask the judge" : lab.isRunning.value ? "The judge is looking" : "Play on"}
        </button>
      </section>
    );
  }
  const wasPromised = experiment.calls.some(
    ({ kind, told }) => kind !== "get" && told?.outcome === "ok",
  );
  return (
    <section class="outcome" aria-live="polite">
      <h2>
        {verdict.isBroken
          ? "You did it."
          : wasPromised
            ? "No promise was broken."
            : "There was no promise yet."}
      </h2>
      {verdict.sentences.map((sentence) => (
        <p key={sentence}>{sentence}</p>
      ))}
      {!verdict.isBroken && (
        <p>
          {wasPromised
            ? "Every write that was answered with “ok” is there, or was replaced by somebody who had seen it."
            : "No write was answered with “ok”, so there is nothing that the store could lose. Begin again, choose Alice, and let her write something first."}
        </p>
      )}
      <button type="button" class="go" onClick={() => void lab.restart()}>
        Begin again
      </button>
    </section>
  );
}

function Outcome({ scene, findings }: { scene: Scene; findings: readonly Finding[] }) {
  const visit = lab.visit!;
  const isNewStory = visit.recording.story === "new";
  const { triedBeforeStep } = scene;
  const isThere = triedBeforeStep === undefined || visit.player.steps === triedBeforeStep - 1;
  return (
    <section class="outcome" aria-live="polite">
      <Decided />
      <p>At the end of the {isNewStory && "first "}story:</p>
      <Findings findings={findings} canWatch={!isNewStory} />
      <p class="idea">{scene.idea}</p>
      {scene.twin !== undefined && !isNewStory && (
        <p>
          <button type="button" class="link" onClick={() => void lab.showUnchanged("twin")}>
            Play the same in a twin world
          </button>
          , {scene.twin.what}.
        </p>
      )}
      <h3>Your turn</h3>
      <p>
        {!isThere && !isNewStory && (
          <button
            type="button"
            class="link"
            onClick={() => void lab.goTo(visit.stepsMs[triedBeforeStep - 1]!)}
          >
            Go back to step {triedBeforeStep}
          </button>
        )}
        {isThere || isNewStory ? "" : ". "}
        {scene.question}
      </p>
      {scene.trials !== undefined && isThere && !isNewStory && (
        <p class="acts">
          {scene.trials.map(({ button }, trial) => (
            <button
              type="button"
              key={button}
              disabled={!visit.allows({ type: "try", trial }) && !lab.isMoment.value}
              onClick={() => void lab.try(trial)}
            >
              {button}
            </button>
          ))}
        </p>
      )}
      {visit.tried.length > 0 && (
        <p class="tried">
          <b>{visit.tried.join(" ")}</b>
        </p>
      )}
      {isNewStory && <NewStory />}
      <details>
        <summary>Show the answer</summary>
        {scene.answer}
      </details>
      <NextScene scene={scene} />
    </section>
  );
}

function Findings({ findings, canWatch }: { findings: readonly Finding[]; canWatch: boolean }) {
  if (findings.length === 0) return null;
  return (
    <dl>
      {findings.map((finding, index) => (
        <div key={index}>
          <dt>{finding.subject}</dt>
          <dd>
            {finding.text}{" "}
            {finding.fromMs !== undefined && canWatch && (
              <button
                type="button"
                class="link"
                aria-label={`Watch it again: ${finding.subject}`}
                onClick={() => void lab.watch(finding)}
              >
                Watch it
              </button>
            )}
          </dd>
        </div>
      ))}
    </dl>
  );
}

/** After a change in the past: the steps that are left, what came out, and the way back to the result. */
function NewStory() {
  const { ending } = lab.visit!;
  const section = useInView(ending === undefined, true);
  return (
    <section class="new-story" ref={section}>
      {ending === undefined ? (
        <>
          <p>You have changed the past, so a new story begins here. Play it to its end.</p>
          <NextStep />
        </>
      ) : (
        <>
          <p>Your story is over.{ending.news.length > 0 && " At its end, this was different:"}</p>
          <Findings findings={ending.news} canWatch={false} />
          {ending.same.length > 0 && <p>This was as in the first story:</p>}
          <Findings findings={ending.same} canWatch={false} />
        </>
      )}
      <p>
        <button type="button" class="link" onClick={() => void lab.showUnchanged("first")}>
          Return to the first result
        </button>
      </p>
    </section>
  );
}

/** The end of a run that the visitor has changed before it had a result. */
function OwnStory({ scene, ending }: { scene: Scene; ending: Ending }) {
  return (
    <section class="outcome" aria-live="polite">
      <Decided />
      <p>You changed the run on the way. This is how it went:</p>
      <Findings findings={ending.news} canWatch={false} />
      <p>
        <button type="button" class="link" onClick={() => void lab.showUnchanged("first")}>
          See the result without your changes
        </button>
      </p>
      <NextScene scene={scene} />
    </section>
  );
}

function NextScene({ scene }: { scene: Scene }) {
  const next = scenes[scenes.indexOf(scene) + 1];
  if (next === undefined) return null;
  return (
    <button type="button" class="go" onClick={() => void lab.enter(next)}>
      Next: {next.title}
    </button>
  );
}

/** What came out of the same steps in the twin world. */
function TwinWorld({ scene }: { scene: Scene }) {
  const { isPlaying, findings } = lab.visit!;
  return (
    <section class="outcome" aria-live="polite">
      <h2>The twin world</h2>
      <p>The same steps, {scene.twin!.what}.</p>
      {!isPlaying && <p class="idea">{findings?.[0]?.text}</p>}
      <button type="button" class="go" onClick={() => void lab.showUnchanged("first")}>
        Back to the first world
      </button>
    </section>
  );
}
