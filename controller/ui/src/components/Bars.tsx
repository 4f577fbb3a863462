import type { Replica } from "../api/types";
import { byteRate, bytes, duration, percent, ratio } from "../model/format";
import { dataBytes, type Space, spaceParts } from "../model/nodes";
import type { Tone } from "../model/tone";

/** Decorative: the figures are always in the text beside it. */
export function Bar({ total, parts }: { total: number; parts: { value: number; tone: Tone }[] }) {
  return (
    <div class="bar">
      {parts
        .filter((part) => part.value > 0)
        .map(({ value, tone }, index) => (
          // biome-ignore lint/suspicious/noArrayIndexKey: the parts have no identity or state
          <span key={index} class={tone} style={{ width: `${100 * ratio(value, total)}%` }} />
        ))}
    </div>
  );
}

export function SpaceBar({ space }: { space: Space }) {
  const used = dataBytes(space);
  return (
    <div class="meter">
      <div class="spread">
        <span>
          {bytes(used)} of {bytes(space.totalBytes)}
          {space.reservedBytes ? `, ${bytes(space.reservedBytes)} reserved` : ""}
        </span>
        {percent(used, space.totalBytes)}
      </div>
      <Bar total={space.totalBytes} parts={spaceParts(space)} />
    </div>
  );
}

function Progress({ label, done, total, note }: { label: string; done: number; total: number; note: string }) {
  return (
    <div class="meter" role="progressbar" aria-label={label} aria-valuenow={Math.floor(100 * ratio(done, total))}>
      <div class="spread">
        <span>{note}</span>
        {percent(done, total)}
      </div>
      <Bar total={total} parts={[{ value: done, tone: "busy" }]} />
    </div>
  );
}

export function TransferProgress({
  label,
  transfer: { doneBytes, totalBytes },
}: {
  label: string;
  transfer: { doneBytes: number; totalBytes: number };
}) {
  return (
    <Progress label={label} done={doneBytes} total={totalBytes} note={`${bytes(doneBytes)} of ${bytes(totalBytes)}`} />
  );
}

export function ResyncProgress({ replica: { node, resync } }: { replica: Replica }) {
  if (!resync) return null;
  const note =
    resync.secondsLeft > 0
      ? `${bytes(resync.leftBytes)} at ${byteRate(resync.bytesPerSecond)}, ${duration(resync.secondsLeft)} left`
      : "Estimating…";
  return (
    <Progress
      label={`Resync to ${node}`}
      done={resync.doneBytes}
      total={resync.doneBytes + resync.leftBytes}
      note={note}
    />
  );
}
