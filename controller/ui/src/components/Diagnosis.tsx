import { useDiagnosis } from "../api/queries";
import type { Schemas } from "../api/types";
import { byteRate, count, latency, ratio, sentence } from "../model/format";
import { fileSystemFacts } from "../model/volumes";
import { Card } from "./Page";

function stages(seen: Schemas["Measurement"]): [string, string][] {
  const perSecond = (total: number) => ratio(total * 1e9, seen.windowNanos);
  const loaded = (nanos: number, requests: number) => `${latency(nanos)} at ${count(perSecond(requests))} IOPS`;
  const rows: [string, string][] = [
    ["Total", loaded(seen.latencyNanos, seen.requests)],
    ["Limit", latency(seen.limitNanos)],
    ["Queue", latency(seen.fairQueueNanos + seen.queueNanos)],
  ];
  for (const { node, linkNanos, storeNanos, requests, disks, competitors } of seen.replicas) {
    if (linkNanos > 0) rows.push([`Link to ${node}`, latency(linkNanos)]);
    rows.push([`Replica on ${node}`, loaded(storeNanos, requests)]);
    for (const [index, disk] of disks.entries()) {
      rows.push([`Disk ${disk.path || index + 1} of ${node}`, loaded(disk.latencyNanos, disk.requests)]);
    }
    for (const other of competitors) rows.push([`Shares ${node} with ${other.name}`, byteRate(perSecond(other.bytes))]);
  }
  return rows;
}

/** Why a volume is slow or stuck, on request. */
export function Diagnosis({ volume }: { volume: string }) {
  const { data, error, isFetching, refetch } = useDiagnosis(volume);
  const button = (
    <button type="button" disabled={isFetching} onClick={() => void refetch()}>
      {isFetching ? "Measuring…" : "Diagnose"}
    </button>
  );
  return (
    <Card title="Diagnosis" actions={button}>
      {!error && data && data.measurement.windowNanos > 0 && (
        <dl>
          {[...stages(data.measurement), ...fileSystemFacts(data.fileSystemUse)].map(([label, value]) => (
            <div key={label}>
              <dt>{label}</dt>
              <dd>{value}</dd>
            </div>
          ))}
        </dl>
      )}
      <p aria-live="polite">
        {error ? sentence(error.message) : (data?.summary ?? "Observes two seconds of I/O, and names the bottleneck.")}
      </p>
    </Card>
  );
}
