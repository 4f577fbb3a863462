import { ActionButton } from "../actions/ActionDialog";
import { BackUp } from "../actions/backups";
import { GrowVolume, KeepDeleted } from "../actions/provisioning";
import { ForceDetach, Salvage } from "../actions/recovery";
import { TakeSnapshot } from "../actions/snapshots";
import { ChangeDiskClass, ChangeReplicas, Clone, DeleteVolume, Flatten } from "../actions/volumes";
import { hasStatus } from "../api/client";
import { useNodes, useVolume } from "../api/queries";
import type { Volume } from "../api/types";
import { Badge } from "../components/Badge";
import { Diagnosis } from "../components/Diagnosis";
import { IoCharts } from "../components/IoCharts";
import { Loaded, useLastError } from "../components/Loaded";
import { Notice } from "../components/Notice";
import { Card, Empty, Page } from "../components/Page";
import { RecentEvents } from "../components/RecentEvents";
import { ReplicaMap } from "../components/ReplicaMap";
import { Timeline } from "../components/Timeline";
import { bytes, capitalize, sentence } from "../model/format";
import { href } from "../model/route";
import { diskClassOf, displayName, fileSystemFacts, salvageNodes, volumeCondition } from "../model/volumes";

function Details({ volume }: { volume: Volume }) {
  const size = (value?: number) => (value === undefined ? "Unknown" : bytes(value));
  const rows = {
    Size: bytes(volume.sizeBytes),
    Used: size(volume.usedBytes),
    "Stored per replica": size(volume.storedBytes),
    "Held by snapshots": size(volume.snapshotBytes),
    ...(volume.link && {
      "Shared with the source": `Up to ${bytes(volume.link.sharedBytes)} on ${volume.link.sharedOn.join(", ")}`,
      [volume.link.flattening ? "Flattening from" : "Linked to"]: <code>{volume.link.source}</code>,
    }),
    "File system": volume.fileSystem === "none" ? "Raw block" : volume.fileSystem,
    ...Object.fromEntries(fileSystemFacts(volume.fileSystemUse)),
    ...(volume.share && {
      "NFS server": volume.share.serving ? volume.node : "Not running",
      "NFS clients": volume.share.clients.join(", ") || "None",
    }),
    "Failure mode": volume.failureMode,
    Compression: volume.compression,
    Encrypted: volume.encrypted ? "Yes" : "No",
    ...volume.settings,
    Name: <code>{volume.name}</code>,
    ID: <code>{volume.id}</code>,
  };
  return (
    <Card title="Details">
      <dl>
        {Object.entries(rows).map(([label, value]) => (
          <div key={label}>
            <dt>{label}</dt>
            <dd>{value}</dd>
          </div>
        ))}
      </dl>
    </Card>
  );
}

function Actions({ volume }: { volume: Volume }) {
  const nodes = useNodes().data;
  const lostNode = nodes?.find(
    ({ name, reachable }) => !reachable && (volume.attachedNodes ?? [volume.node]).includes(name),
  );
  const otherClass = nodes?.some((node) => node.pools.some((pool) => pool.name !== diskClassOf(volume)));
  return (
    <>
      <ActionButton kind="primary" selfService opens={<TakeSnapshot volume={volume} />}>
        Take snapshot
      </ActionButton>
      <ActionButton selfService opens={<BackUp volume={volume} />}>
        Back up
      </ActionButton>
      <ActionButton opens={<Clone source={volume} from={{ fromVolume: volume.id }} />}>Clone volume</ActionButton>
      {volume.link?.flattening === false && <ActionButton opens={<Flatten volume={volume} />}>Flatten</ActionButton>}
      <ActionButton opens={<ChangeReplicas volume={volume} />}>Change replicas</ActionButton>
      <ActionButton selfService={volume.claim !== undefined} opens={<GrowVolume volume={volume} />}>
        Grow
      </ActionButton>
      <ActionButton opens={<KeepDeleted volume={volume} />}>Time in the trash</ActionButton>
      {otherClass && <ActionButton opens={<ChangeDiskClass volume={volume} />}>Change disk class</ActionButton>}
      {salvageNodes(volume).length > 0 && (
        <ActionButton kind="danger" opens={<Salvage volume={volume} />}>
          Salvage
        </ActionButton>
      )}
      {/* Kubernetes owns the lifecycle of a volume that has a claim. */}
      {!volume.claim && lostNode && (
        <ActionButton kind="danger" opens={<ForceDetach volume={volume} node={lostNode.name} />}>
          Detach
        </ActionButton>
      )}
      {!volume.claim && (
        <ActionButton kind="danger" opens={<DeleteVolume volume={volume} />}>
          Delete volume
        </ActionButton>
      )}
    </>
  );
}

function VolumePage({ volume }: { volume: Volume }) {
  return (
    <Page
      title={displayName(volume)}
      actions={
        volume.state === "Deleted" ? (
          volume.inTrash !== false && <a href={href("trash")}>Open the trash</a>
        ) : (
          <Actions volume={volume} />
        )
      }
      subtitle={
        <>
          <Badge {...volumeCondition(volume.state)} /> {capitalize(volume.message)}
        </>
      }
    >
      {volume.inTrash === false && volume.state === "Deleted" && (
        <Notice tone="neutral" title="Only its snapshots remain">
          <p>
            The volume cannot be restored, but a snapshot can be cloned. Its replicas go with its last snapshot or
            linked clone.
          </p>
        </Notice>
      )}
      {volume.faults?.map(({ kind, detail }) => (
        <Notice key={kind} tone="critical" title={volumeCondition(kind).label}>
          <p>{sentence(detail)}</p>
        </Notice>
      ))}
      {volume.warnings?.map((warning) => (
        <Notice key={warning} tone="warning" title={capitalize(warning)} />
      ))}
      {volume.rollbackTo && (
        <Notice
          tone="warning"
          title={`Rolls back to snapshot ${volume.rollbackTo}${volume.rollbackWaitingFor ? `: ${volume.rollbackWaitingFor}` : ""}`}
        />
      )}
      <ReplicaMap volume={volume} />
      {volume.node && <IoCharts volume={volume.id} />}
      {volume.node && <Diagnosis volume={volume.id} />}
      <div class="columns">
        <Details volume={volume} />
        <RecentEvents volume={volume.id} />
      </div>
      <Timeline volume={volume} />
    </Page>
  );
}

export function VolumeDetail({ id }: { id: string }) {
  const query = useVolume(id);
  if (hasStatus(useLastError(query), 404)) {
    return (
      <Page title="Volume not found">
        <div class="card">
          <Empty title={`There is no volume ${id}`}>
            It may have been deleted.<a href={href("volumes")}>All volumes</a>
          </Empty>
        </div>
      </Page>
    );
  }
  return <Loaded query={query}>{(volume) => <VolumePage volume={volume} />}</Loaded>;
}
