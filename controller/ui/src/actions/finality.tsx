import type { VNode } from "preact";
import { useChecklist, useRestores } from "../api/queries";
import type { Volume } from "../api/types";
import { Notice } from "../components/Notice";
import { displayName } from "../model/volumes";

/** Tells whether deleting these volumes can be undone. The production checklist names those without a trash. */
export function useFinality(volumes: Volume[]): { pending: boolean; notice: VNode } {
  const checklist = useChecklist();
  const restores = useRestores();
  if (!checklist.isFetchedAfterMount || !restores.isFetched)
    return { pending: true, notice: <p>Checking the trash settings…</p> };
  const unprotected = checklist.data?.items.find(({ name }) => name === "trash")?.volumes;
  // The checklist leaves out unfinished volumes and standbys.
  const unlisted = ({ id, state }: Volume) =>
    state === "Creating" ||
    state === "Deleting" ||
    restores.data?.some((each) => each.volumeId === id && each.state !== "done");
  const known = unprotected && restores.data && !volumes.some(unlisted);
  const final = volumes.filter(({ id }) => unprotected?.some((each) => each.id === id));
  return { pending: false, notice: known ? <Finality final={final} total={volumes.length} /> : UNKNOWN };
}

const UNKNOWN = (
  <Notice tone="critical" title="Treat this deletion as final">
    <p>The trash may not keep the data. It does not take standbys or unfinished restores.</p>
  </Notice>
);

function Finality({ final, total }: { final: Volume[]; total: number }) {
  return final.length === 0 ? (
    <Notice tone="neutral" title="This deletion can be undone">
      <p>The trash keeps the data until it expires, or until a full pool needs the space.</p>
    </Notice>
  ) : (
    <Notice
      tone="critical"
      title={
        final.length === total
          ? "This deletion is final"
          : `This deletion is final for ${final.map(displayName).join(", ")}`
      }
    >
      <p>The trash is off, so the data is deleted on every node.</p>
    </Notice>
  );
}
