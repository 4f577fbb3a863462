import { useMemo, useState } from "preact/hooks";
import type uPlot from "uplot";
import { useIo } from "../api/queries";
import { byteRate, compact, latency } from "../model/format";
import { type IoHistory, meanLatency, type Rate } from "../model/io";
import { Chart, type Scale } from "./Chart";
import { Loaded } from "./Loaded";
import { Card } from "./Page";

interface Measure extends Scale {
  title: string;
  of: (rate: Rate) => number | null;
}

const KINDS = ["read", "write"] as const;
const MEASURES: Measure[] = [
  { title: "IOPS", of: (rate) => rate.ops, format: compact, floor: 10 },
  { title: "Throughput", of: (rate) => rate.bytes, format: byteRate, floor: 65_536, binary: true },
  { title: "Mean latency", of: meanLatency, format: latency, floor: 100_000 },
];

function MeasureCard({ measure, points }: { measure: Measure; points: IoHistory["points"] }) {
  const [hovered, setHovered] = useState<number>();
  const data = useMemo<uPlot.AlignedData>(
    () => [
      points.map((point) => point.time),
      ...KINDS.map((kind) => points.map(({ rates }) => (rates ? measure.of(rates[kind]) : null))),
    ],
    [measure, points],
  );
  const rates = points.at(hovered ?? -1)?.rates;
  return (
    <Card title={measure.title} actions={points.length < 3 && <small>Measuring…</small>}>
      <div class="legend">
        {KINDS.map((kind) => {
          const value = rates ? measure.of(rates[kind]) : null;
          return (
            <span key={kind} class={kind}>
              {kind} <strong>{value === null ? "–" : measure.format(value)}</strong>
            </span>
          );
        })}
      </div>
      <Chart label={`${measure.title} over time`} data={data} scale={measure} onHover={setHovered} />
    </Card>
  );
}

/** Live charts of one volume, or of the whole cluster. */
export function IoCharts({ volume }: { volume?: string }) {
  return (
    <Loaded query={useIo(volume)}>
      {({ points }) => (
        <div class="charts">
          {MEASURES.map((measure) => (
            <MeasureCard key={measure.title} measure={measure} points={points} />
          ))}
        </div>
      )}
    </Loaded>
  );
}
