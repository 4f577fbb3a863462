import { CircleCheck, CircleMinus, OctagonX, RefreshCw, TriangleAlert } from "lucide-preact";
import type { Condition, Tone } from "../model/tone";

const ICONS = { ok: CircleCheck, warning: TriangleAlert, critical: OctagonX, busy: RefreshCw, neutral: CircleMinus };

export function ToneIcon({ tone }: { tone: Tone }) {
  const Icon = ICONS[tone];
  return <Icon class={`toned ${tone}`} />;
}

export function Badge({ label, tone }: Condition) {
  return (
    <span class={`badge ${tone}`}>
      <ToneIcon tone={tone} />
      {label}
    </span>
  );
}
