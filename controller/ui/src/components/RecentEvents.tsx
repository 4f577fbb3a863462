import { useEvents } from "../api/queries";
import type { ClusterEvent } from "../api/types";
import { capitalize } from "../model/format";
import { href } from "../model/route";
import type { Tone } from "../model/tone";
import { Age } from "./Age";
import { ToneIcon } from "./Badge";
import { Loaded } from "./Loaded";
import { Card, Empty } from "./Page";
import { VolumeLink } from "./VolumeCells";

export const EVENT_TONES: Record<ClusterEvent["severity"], Tone> = {
  normal: "ok",
  warning: "warning",
  error: "critical",
};

/** Who made a change, or else the reason in words. */
export const eventTitle = ({ reason, user }: ClusterEvent) =>
  user ? `By ${user}` : reason.replace(/(?<=[a-z])[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);

export const eventKey = (event: ClusterEvent) => [event.time, event.reason, event.volume, event.message].join();

export function EventObject({ event }: { event: ClusterEvent }) {
  if (event.volume) return <VolumeLink id={event.volume} name={event.volumeName ?? event.volume} claim={event.claim} />;
  return event.node ? (
    <a class="name" href={href("nodes", "", { q: event.node })}>
      {event.node}
    </a>
  ) : null;
}

export function RecentEvents({ volume }: { volume?: string }) {
  return (
    <Card title="Recent events" actions={<a href={href("events", "", { q: volume ?? "" })}>All events</a>}>
      <Loaded query={useEvents(5, volume)}>
        {(events) =>
          events.length === 0 ? (
            <Empty title="No recent events" />
          ) : (
            <ul class="feed">
              {events.map((event) => (
                <li key={eventKey(event)}>
                  <ToneIcon tone={EVENT_TONES[event.severity]} />
                  <div>
                    <div class="row">
                      <strong>{eventTitle(event)}</strong>
                      {!volume && <EventObject event={event} />}
                    </div>
                    <p class="muted">{capitalize(event.message)}</p>
                  </div>
                  <Age time={event.time} />
                </li>
              ))}
            </ul>
          )
        }
      </Loaded>
    </Card>
  );
}
