import type { IoSample } from "../api/types";
import { sum } from "./listing";

const WINDOW_SECONDS = 300;
/** After a longer pause in polling, as in a hidden tab, the chart has a gap. */
const GAP_SECONDS = 30;

/** The increase of each counter per second. */
export type Rate = IoSample["read"];
export type Rates = Record<"read" | "write", Rate>;

export interface IoHistory {
  volumes: Map<string, { sample: IoSample; rates?: Rates }>;
  /** Totals of all volumes, oldest first, with the time in seconds. */
  points: { time: number; rates?: Rates }[];
}

function ratesFrom(value: (kind: keyof Rates, field: keyof Rate) => number): Rates {
  const rate = (kind: keyof Rates) => ({
    ops: value(kind, "ops"),
    bytes: value(kind, "bytes"),
    nanos: value(kind, "nanos"),
  });
  return { read: rate("read"), write: rate("write") };
}

/** Undefined if the counters were reset in between, by a failover or a restart. */
function ratesBetween(before: IoSample, after: IoSample): Rates | undefined {
  const seconds = (after.sampledNanos - before.sampledNanos) / 1e9;
  if (before.node !== after.node || seconds <= 0) return undefined;
  const rates = ratesFrom((kind, field) => (after[kind][field] - before[kind][field]) / seconds);
  return Object.values(rates)
    .flatMap(Object.values)
    .some((value) => value < 0)
    ? undefined
    : rates;
}

export function addSamples(history: IoHistory | undefined, samples: IoSample[], time: number): IoHistory {
  const points = history?.points.filter((point) => point.time > time - WINDOW_SECONDS && point.time < time) ?? [];
  const continuous = time - (points.at(-1)?.time ?? -Infinity) <= GAP_SECONDS;
  const volumes: IoHistory["volumes"] = new Map();
  for (const sample of samples) {
    const last = continuous ? history?.volumes.get(sample.id) : undefined;
    const cached = last?.sample.sampledNanos === sample.sampledNanos;
    volumes.set(sample.id, cached ? last : { sample, rates: last && ratesBetween(last.sample, sample) });
  }
  const known = [...volumes.values()].flatMap((volume) => volume.rates ?? []);
  const measured = continuous && (known.length > 0 || samples.length === 0);
  const rates = measured ? ratesFrom((kind, field) => sum(known, (each) => each[kind][field])) : undefined;
  return { volumes, points: [...points, { time, rates }] };
}

/** In nanoseconds. An idle volume has no latency, which is not a latency of zero. */
export const meanLatency = (rate: Rate) => (rate.ops > 0 ? rate.nanos / rate.ops : null);
