import { useIo, useIsTenant, useNodes, useStatus } from "../api/queries";
import type { Node, Status } from "../api/types";
import { Badge } from "../components/Badge";
import { Bar, SpaceBar } from "../components/Bars";
import { Checklist } from "../components/Checklist";
import { Health } from "../components/Health";
import { IoCharts } from "../components/IoCharts";
import { Loaded } from "../components/Loaded";
import { Card, Empty, Page, Stat } from "../components/Page";
import { RecentEvents } from "../components/RecentEvents";
import { Usage } from "../components/Usage";
import { VolumeLink } from "../components/VolumeCells";
import { byteRate, bytes, compact, count, percent, ratio } from "../model/format";
import { sortBy } from "../model/listing";
import { dataBytes, nodeCondition, spaceOf, spaceParts } from "../model/nodes";
import { href } from "../model/route";
import { stateRank, volumeCondition } from "../model/volumes";

const ROWS = 6;

function ClusterTotals({ status: { nodes, capacity } }: { status: Status }) {
  const used = dataBytes(capacity);
  const classes = capacity.classes ?? [];
  const down = nodes.total - nodes.reachable;
  return (
    <>
      <Stat title="Nodes" value={count(nodes.reachable)} unit={`of ${count(nodes.total)} reachable`}>
        <Bar
          total={nodes.total}
          parts={[
            { value: nodes.reachable, tone: "ok" },
            { value: down, tone: "critical" },
          ]}
        />
        <a href={href("what-if")}>What if one fails?</a>
      </Stat>
      <Stat title="Used" value={bytes(used)} unit={`of ${bytes(capacity.totalBytes)}`}>
        <Bar total={capacity.totalBytes} parts={spaceParts(capacity)} />
        {bytes(capacity.freeBytes)} free
        {classes.length > 1 && ` (${classes.map((each) => `${each.name}: ${bytes(each.freeBytes)}`).join(", ")})`}
        {capacity.reservedBytes ? `, ${bytes(capacity.reservedBytes)} reserved` : ""}
      </Stat>
      <Stat title="Provisioned" value={bytes(capacity.provisionedBytes)}>
        <Bar total={capacity.totalBytes} parts={[{ value: capacity.provisionedBytes, tone: "neutral" }]} />
        {percent(capacity.provisionedBytes, capacity.totalBytes)} of capacity, with replicas
      </Stat>
    </>
  );
}

function Totals({ status }: { status: Status }) {
  const { volumes } = status;
  const states = sortBy(Object.entries(volumes.byState), ([state]) => stateRank(state), true)
    .filter(([, value]) => value > 0)
    .map(([state, value]) => ({ state, value, ...volumeCondition(state) }));
  return (
    <div class="stats">
      <Stat title="Volumes" value={count(volumes.total)}>
        <Bar total={volumes.total} parts={states} />
        <div class="links">
          {states.map(({ state, value, label }) => (
            <a key={state} href={href("volumes", "", { state })}>
              {count(value)} {label.toLowerCase()}
            </a>
          ))}
          {states.length === 0 && "None yet"}
        </div>
      </Stat>
      {!status.namespaces && <ClusterTotals status={status} />}
    </div>
  );
}

/** Failed nodes first, then the fullest. */
function urgency(node: Node): number {
  const { freeBytes, totalBytes } = spaceOf([node]);
  return nodeCondition(node).tone === "critical" ? 101 : Math.floor(100 * ratio(totalBytes - freeBytes, totalBytes));
}

function FullestNodes() {
  return (
    <Card title="Space by node" actions={<a href={href("nodes")}>All nodes</a>}>
      <Loaded query={useNodes()}>
        {(nodes) =>
          nodes.length === 0 ? (
            <Empty title="No nodes yet" />
          ) : (
            <ul class="feed">
              {sortBy(nodes, urgency, true)
                .slice(0, ROWS)
                .map((node) => (
                  <li key={node.name} class="halves">
                    <div class="row">
                      <a class="name" href={href("nodes", "", { q: node.name })}>
                        {node.name}
                      </a>
                      {nodeCondition(node).tone === "ok" ? (
                        <small>{node.zone}</small>
                      ) : (
                        <Badge {...nodeCondition(node)} />
                      )}
                    </div>
                    <SpaceBar space={spaceOf([node])} />
                  </li>
                ))}
            </ul>
          )
        }
      </Loaded>
    </Card>
  );
}

function BusiestVolumes() {
  const active = [...(useIo().data?.volumes.values() ?? [])]
    .flatMap(({ sample, rates }) =>
      rates ? { sample, iops: rates.read.ops + rates.write.ops, throughput: rates.read.bytes + rates.write.bytes } : [],
    )
    .filter(({ iops }) => iops > 0);
  const busiest = sortBy(active, ({ iops }) => -iops).slice(0, ROWS);
  return (
    <Card title="Busiest volumes" actions={<a href={href("volumes", "", { sort: "-IOPS" })}>All volumes</a>}>
      {busiest.length === 0 ? (
        <Empty title="No I/O measured" />
      ) : (
        <ul class="feed">
          {busiest.map(({ sample, iops, throughput }) => (
            <li key={sample.id} class="halves">
              <VolumeLink {...sample} />
              <div class="meter">
                <div class="spread">
                  <span>{compact(iops)} IOPS</span>
                  {byteRate(throughput)}
                </div>
                <Bar total={busiest[0]?.iops ?? 0} parts={[{ value: iops, tone: "busy" }]} />
              </div>
            </li>
          ))}
        </ul>
      )}
    </Card>
  );
}

export function Overview() {
  const tenant = useIsTenant();
  return (
    <Page title="Overview">
      <Loaded query={useStatus()}>
        {(status) => (
          <>
            <Health status={status} />
            <Totals status={status} />
            {!tenant && status.volumes.total > 0 && <Checklist />}
          </>
        )}
      </Loaded>
      <Usage />
      <IoCharts />
      <div class="columns">
        {!tenant && <FullestNodes />}
        <BusiestVolumes />
      </div>
      <RecentEvents />
    </Page>
  );
}
