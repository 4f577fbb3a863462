import { Box } from "lucide-preact";
import { useNodes } from "../api/queries";
import type { Volume } from "../api/types";
import { plural } from "../model/format";
import { sortBy } from "../model/listing";
import { copiesWanted, DEFAULT_CLASS, diskClassOf, nodesInSync, replicaCondition, replicaKey } from "../model/volumes";
import { Badge } from "./Badge";
import { ResyncProgress } from "./Bars";
import { NodeLink } from "./NodeLink";
import { Card } from "./Page";
import { ZoneName } from "./Zone";

/** The write path: from the attached node to each replica. */
export function ReplicaMap({ volume }: { volume: Volume }) {
  const zones = new Map(useNodes().data?.map((node) => [node.name, node.zone]));
  const missing = copiesWanted(volume) - volume.copies.length;
  const showClasses = [diskClassOf(volume), ...volume.copies.map((copy) => copy.diskClass ?? DEFAULT_CLASS)].some(
    (name) => name !== DEFAULT_CLASS,
  );
  const summary = `${nodesInSync(volume.copies)} of ${copiesWanted(volume)} in sync`;
  return (
    <Card
      title="Replicas"
      actions={
        <span class="muted">
          {summary}
          {volume.copiesToWrite && ` · writes need ${volume.copiesToWrite}`}
        </span>
      }
    >
      <div class="replica-map">
        <div class="attachment">
          <Box />
          <div>
            <strong>
              {volume.node ? `Attached to ${volume.attachedNodes?.join(", ") ?? volume.node}` : "Detached"}
            </strong>
            <p class="muted">{volume.pods?.join(", ")}</p>
          </div>
        </div>
        <ul>
          {sortBy(volume.copies, (copy) => copy.node).map((replica) => {
            const condition = replicaCondition(replica);
            const zone = zones.get(replica.node);
            return (
              <li key={replicaKey(replica)} class={condition.tone}>
                <div class="tile">
                  <div class="spread">
                    <NodeLink name={replica.node} />
                    <Badge {...condition} />
                  </div>
                  <div class="spread muted">
                    {zone && <ZoneName zone={zone} />}
                    {showClasses && <span>Class {replica.diskClass}</span>}
                    {volume.node && (replica.node === volume.node ? "Local" : "Remote")}
                  </div>
                  <ResyncProgress replica={replica} />
                </div>
              </li>
            );
          })}
          {missing > 0 && (
            <li class="warning">
              <div class="tile">
                <strong>{plural(missing, "replica")} missing</strong>
                <p class="muted">Each needs its own node with free space.</p>
              </div>
            </li>
          )}
        </ul>
      </div>
    </Card>
  );
}
