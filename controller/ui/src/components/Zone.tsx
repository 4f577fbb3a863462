import { MapPin } from "lucide-preact";

export function ZoneName({ zone }: { zone: string }) {
  return (
    <span class="zone-name">
      <MapPin />
      {zone || "No zone"}
    </span>
  );
}
