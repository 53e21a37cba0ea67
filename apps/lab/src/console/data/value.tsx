import type { ComponentChildren } from "preact";
import { useMemo, useState } from "preact/hooks";
import type { ConsoleAddress } from "../address.ts";
import { ask, pathOf, useAnswer } from "../ask.ts";
import type { SiblingLook, ValueLook } from "../cluster-look.ts";
import { dateTime, size } from "../figures.ts";
import { Awaited, Card } from "../parts.tsx";

/** The value of a key, or its siblings side by side. */
export function Value({ at }: { at: ConsoleAddress }) {
  const { bucket, group, key } = at;
  const answer = useAnswer<ValueLook>(pathOf("value.json", { bucket, group, key }));
  const { siblings = [], version } = answer.value ?? {};
  const texts = useMemo(() => markDifferences(siblings), [answer.value]);
  const isConflict = siblings.length > 1;
  return (
    <Card
      title={isConflict ? `${siblings.length} siblings` : "Value"}
      aside={
        isConflict
          ? "from concurrent writes; lines that not all of them have are marked"
          : version
            ? `version ${version}`
            : ""
      }
    >
      <Awaited answer={answer} />
      {answer.value?.siblings.length === 0 && (
        <p>This key is absent: it was never written, was deleted, or has expired.</p>
      )}
      <div class="siblings">
        {siblings.map((sibling, index) => (
          <Sibling
            key={`${index} ${sibling.digest}`}
            sibling={sibling}
            path={pathOf("download.json", { bucket, group, key, digest: sibling.digest })}
          >
            {texts[index]}
          </Sibling>
        ))}
      </div>
    </Card>
  );
}

function markDifferences(siblings: readonly SiblingLook[]): ComponentChildren[] {
  // In JSON, a comma only says that another line follows.
  const essences = siblings.map(({ text, format }) =>
    (format === "JSON" ? text.replace(/,$/gm, "") : text).split("\n"),
  );
  const sets = essences.map((lines) => new Set(lines));
  const common = new Set(essences[0]?.filter((line) => sets.every((set) => set.has(line))));
  return siblings.map(({ text }, sibling) => {
    const runs: { from: number; text: string; isCommon: boolean }[] = [];
    for (const [from, line] of text.split(/(?<=\n)/).entries()) {
      const isCommon = common.has(essences[sibling]![from]!);
      const last = runs.at(-1);
      if (last?.isCommon === isCommon) last.text += line;
      else runs.push({ from, text: line, isCommon });
    }
    return runs.map((run) => (run.isCommon ? run.text : <mark key={run.from}>{run.text}</mark>));
  });
}

function Sibling({
  sibling,
  path,
  children,
}: {
  sibling: SiblingLook;
  path: string;
  children: ComponentChildren;
}) {
  const { format, bytes, isCut, writtenAtMs, expiresAtMs } = sibling;
  const [failure, setFailure] = useState("");
  return (
    <figure>
      <figcaption>
        <p class="bar">
          <b>
            {size(bytes)} of {format}
          </b>
          <button
            type="button"
            class="to"
            onClick={() =>
              download(path, format).then(
                () => setFailure(""),
                ({ message }: Error) => setFailure(message),
              )
            }
          >
            Download
          </button>
        </p>
        <p class="hint">
          {writtenAtMs > 0 && `written ${dateTime(writtenAtMs)}`}
          {expiresAtMs !== undefined && `, expires ${dateTime(expiresAtMs)}`}
        </p>
      </figcaption>
      {failure && <p role="alert">{failure}</p>}
      <pre>{children}</pre>
      {isCut && <p class="hint">This is the beginning. The download has all of it.</p>}
    </figure>
  );
}

async function download(path: string, format: SiblingLook["format"]): Promise<void> {
  const bytes = Uint8Array.from(atob(await ask<string>(path)), (byte) => byte.charCodeAt(0));
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([bytes], { type: "application/octet-stream" }));
  link.download = `value.${{ text: "txt", JSON: "json", binary: "bin" }[format]}`;
  link.click();
  URL.revokeObjectURL(link.href);
}
