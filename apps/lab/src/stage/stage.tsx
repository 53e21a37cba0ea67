import { lab } from "../page/lab.ts";
import { Drawing, useSize } from "./drawing.tsx";
import { LoadPlots } from "./load-plots.tsx";
import { clusterPicture } from "./picture.ts";
import { Screen } from "./screen.tsx";

/** The cluster of a scene, or only what its clients see. */
export function Stage() {
  const [box, size] = useSize();
  const { visit } = lab;
  return (
    <div class="stage" ref={box}>
      {visit === undefined || size === undefined ? (
        <p class="founding">The machines are starting.</p>
      ) : visit.experiment.settings.load !== undefined ? (
        <LoadPlots experiment={visit.experiment} size={size} />
      ) : lab.isCurtained ? (
        <Screen />
      ) : (
        <Drawing
          size={size}
          picture={clusterPicture(visit, lab.fraction)}
          selection={lab.selection.value}
          onSelect={(selection, isSelected) => {
            if (selection.type === "message") lab.pause();
            lab.select(selection, isSelected);
          }}
          {...(!visit.isClosed && { onWire: ({ from, to }) => void lab.useWire(from, to) })}
        />
      )}
    </div>
  );
}
