import { HardDrive, Unplug } from "lucide-preact";
import { useState } from "preact/hooks";
import { ActionButton } from "../actions/ActionDialog";
import { AddDisk, DiskActions } from "../actions/disks";
import { NodeActions } from "../actions/nodes";
import { useNodes, useStatus } from "../api/queries";
import type { Disk, Node } from "../api/types";
import { Badge } from "../components/Badge";
import { SpaceBar } from "../components/Bars";
import { SearchBox } from "../components/Filters";
import { Loaded } from "../components/Loaded";
import { Notice } from "../components/Notice";
import { Empty, Page } from "../components/Page";
import { ZoneName } from "../components/Zone";
import { bytes, capitalize, plural, sentence } from "../model/format";
import { search } from "../model/listing";
import { byZone, nodeCondition, spaceOf } from "../model/nodes";
import { href } from "../model/route";
import type { Tone } from "../model/tone";
import { DEFAULT_CLASS } from "../model/volumes";
import { useParam } from "../state/location";

const DISK_TONES: Partial<Record<Disk["state"], Tone>> = {
  draining: "busy",
  failed: "critical",
  stalled: "critical",
  "left-out": "warning",
  quarantined: "warning",
};

function DiskRow({ disk, managing }: { disk: Disk; managing: boolean }) {
  return (
    <li>
      <HardDrive class="muted" />
      <div>
        <div class="spread">
          <code title={`Disk ${disk.id}`}>{disk.path}</code>
          {disk.diskClass && disk.diskClass !== DEFAULT_CLASS && <Badge label={disk.diskClass} tone="neutral" />}
          {disk.health === "failing" && <Badge label="Failing" tone="warning" />}
          {disk.state !== "in-use" && (
            <Badge label={capitalize(disk.state.replace("-", " "))} tone={DISK_TONES[disk.state] ?? "neutral"} />
          )}
        </div>
        {disk.totalBytes > 0 && disk.state !== "failed" && <SpaceBar space={disk} />}
        <small>{capitalize(disk.detail)}</small>
        {(managing || disk.state !== "in-use" || disk.health === "failing") && <DiskActions disk={disk} />}
      </div>
    </li>
  );
}

function PeerLinks({ node }: { node: Node }) {
  const links = node.links ?? [];
  const faulty = links.filter((link) => link.state !== "ok");
  if (links.length === 0) return null;
  if (faulty.length === 0) {
    const slowest = Math.max(...links.map((link) => link.roundTripMicros)) / 1000;
    return (
      <small>
        {plural(links.length, "healthy link")}, round trip up to {slowest.toFixed(2)} ms
      </small>
    );
  }
  return (
    <ul class="feed" aria-label="Faulty links">
      {faulty.map((link) => (
        <li key={link.peer}>
          <Unplug class="muted" />
          <div>
            <div>Link to {link.peer}</div>
            <small>{capitalize(link.detail)}</small>
          </div>
        </li>
      ))}
    </ul>
  );
}

function DrainObstacle({ node }: { node: Node }) {
  const finding = useStatus().data?.findings.find(
    ({ code, message }) => code === "DrainBlocked" && message.includes(` node ${node.name} `),
  );
  return finding ? (
    <Notice tone="warning" title={finding.message}>
      <p>{sentence(finding.remedy)}</p>
    </Notice>
  ) : null;
}

function NodeCard({ node }: { node: Node }) {
  const [managing, setManaging] = useState(false);
  return (
    <article class="card node" aria-label={node.name}>
      <div>
        <div class="spread">
          <h3>{node.name}</h3>
          <Badge {...nodeCondition(node)} />
        </div>
        <small>
          {node.replicationAddress} · {node.version}
          {node.computeOnly && " · compute-only"}
        </small>
      </div>
      <DrainObstacle node={node} />
      <div class="links muted">
        <a href={href("volumes", "", { node: node.name })}>{plural(node.copies, "replica")}</a>
        <span>{node.attached} attached</span>
        <span>{bytes(node.provisionedBytes)} provisioned</span>
      </div>
      {node.disks?.length ? (
        <ul class="feed">
          {node.disks.map((disk) => (
            <DiskRow key={disk.id + disk.path} disk={disk} managing={managing} />
          ))}
        </ul>
      ) : (
        !node.computeOnly && (
          <div>
            <small>Pool, as last reported</small>
            <SpaceBar space={spaceOf([node])} />
          </div>
        )
      )}
      {managing && (
        <div class="row">
          <ActionButton opens={<AddDisk node={node.name} />}>Add disk</ActionButton>
        </div>
      )}
      <PeerLinks node={node} />
      <footer class="spread">
        <div class="row">
          <NodeActions node={node} />
          {node.reachable && (
            <button type="button" aria-pressed={managing} onClick={() => setManaging(!managing)}>
              Manage disks
            </button>
          )}
        </div>
        <a href={href("what-if", "", { nodes: node.name })}>What if it fails?</a>
      </footer>
    </article>
  );
}

function Zones({ nodes }: { nodes: Node[] }) {
  const [query] = useParam("q");
  const zones = byZone(
    search(nodes, query, (node) => [
      node.name,
      node.zone,
      nodeCondition(node).label,
      ...(node.disks ?? []).flatMap((disk) => [disk.id, disk.path, disk.diskClass]),
    ]),
  );
  return (
    <>
      <SearchBox label="Search by node, zone, state or disk" />
      {zones.length === 0 && (
        <div class="card">
          <Empty title="No matches" />
        </div>
      )}
      <div class="zones">
        {zones.map(([zone, members]) => (
          <section key={zone} class="zone">
            <header class="spread">
              <h2>
                <ZoneName zone={zone} />
              </h2>
              <span class="muted">
                {plural(members.length, "node")} · {bytes(spaceOf(members.filter((node) => node.reachable)).freeBytes)}{" "}
                free
              </span>
            </header>
            {members.map((node) => (
              <NodeCard key={node.name} node={node} />
            ))}
          </section>
        ))}
      </div>
    </>
  );
}

export function Nodes() {
  return (
    <Page title="Nodes">
      <Loaded query={useNodes()}>
        {(nodes) =>
          nodes.length > 0 ? (
            <Zones nodes={nodes} />
          ) : (
            <div class="card">
              <Empty title="No nodes yet">A node appears here when its daemon has registered with a controller.</Empty>
            </div>
          )
        }
      </Loaded>
    </Page>
  );
}
