import type { Volume } from "../api/types";
import { percent } from "../model/format";
import { sortBy } from "../model/listing";
import { href } from "../model/route";
import { copiesWanted, type Named, replicaCondition, replicaKey } from "../model/volumes";
import { ToneIcon } from "./Badge";

export function VolumeLink({ id, name, claim }: Named & { id: string }) {
  return (
    <a class="name" href={href("volumes", id)}>
      {claim && <span class="muted">{claim.namespace}/</span>}
      {claim?.name ?? name}
    </a>
  );
}

/** One chip for each replica. Those on `failed` nodes are shown as unreachable. */
export function ReplicaChips({ volume, failed }: { volume: Volume; failed?: ReadonlySet<string> }) {
  const missing = copiesWanted(volume) - volume.copies.length;
  return (
    <div class="chips">
      {sortBy(volume.copies, (copy) => copy.node).map((copy) => {
        const { label, tone } = replicaCondition(failed?.has(copy.node) ? { ...copy, reachable: false } : copy);
        const { node, resync } = copy;
        return (
          <span key={replicaKey(copy)} class={`chip ${tone}`} title={`${node}: ${label}`}>
            <ToneIcon tone={tone} />
            <span class="ellipsis">{node}</span>
            <span class="visually-hidden"> {label} </span>
            {resync && <strong>{percent(resync.doneBytes, resync.doneBytes + resync.leftBytes)}</strong>}
          </span>
        );
      })}
      {missing > 0 && <span class="chip warning">{missing} missing</span>}
    </div>
  );
}
