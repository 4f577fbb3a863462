/** Each tone has a colour and an icon, so that no state is shown by colour alone. */
export type Tone = "ok" | "warning" | "critical" | "busy" | "neutral";

export interface Condition {
  label: string;
  tone: Tone;
}
