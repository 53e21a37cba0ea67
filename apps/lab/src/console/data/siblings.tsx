import type { ComponentChildren } from "preact";
import { useMemo, useState } from "preact/hooks";
import { queryOf } from "../address.ts";
import { ask } from "../ask.ts";
import type { SiblingLook } from "../cluster-look.ts";
import { dateTime, size } from "../figures.ts";
import { differences } from "./differences.ts";

/** Values side by side, with marks on the lines that differ. `query` names their key, for downloads. */
export function Siblings({
  siblings,
  query,
}: {
  siblings: readonly SiblingLook[];
  query?: string;
}) {
  const runs = useMemo(() => differences(siblings), [siblings]);
  const looksSame = runs.length > 1 && !runs.flat().some(({ differs }) => differs);
  return (
    <>
      <div class="siblings">
        {siblings.map((sibling, index) => (
          <Sibling
            key={`${index} ${sibling.digest}`}
            sibling={sibling}
            path={query && `download.json?${query}&${queryOf({ digest: sibling.digest })}`}
          >
            {runs[index]!.map(({ from, text, differs }) =>
              differs ? <mark key={from}>{text}</mark> : text,
            )}
          </Sibling>
        ))}
      </div>
      {looksSame && <p class="hint">The lines that are shown do not differ.</p>}
    </>
  );
}

function Sibling({
  sibling,
  path,
  children,
}: {
  sibling: SiblingLook;
  path: string | undefined;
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
          {path && (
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
          )}
        </p>
        <p class="hint">
          {writtenAtMs > 0 && `written ${dateTime(writtenAtMs)}`}
          {expiresAtMs !== undefined && `, expires ${dateTime(expiresAtMs)}`}
        </p>
      </figcaption>
      {failure && <p role="alert">{failure}</p>}
      <pre>{children}</pre>
      {isCut && <p class="hint">This is the beginning.{path && " The download has all of it."}</p>}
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
