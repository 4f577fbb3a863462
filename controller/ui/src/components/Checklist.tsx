import { useChecklistPolled } from "../api/queries";
import { count } from "../model/format";
import { ToneIcon } from "./Badge";
import { Remedy } from "./Command";
import { Loaded } from "./Loaded";
import { Card } from "./Page";
import { VolumeLink } from "./VolumeCells";

const VOLUMES_SHOWN = 4;

/** Whether the cluster is prepared for accidents, which its health does not tell. */
export function Checklist() {
  return (
    <Card title="Production checklist">
      <Loaded query={useChecklistPolled()}>
        {({ items }) => {
          const failed = items.filter((item) => item.result === "failed");
          const passed = items.filter((item) => item.result === "passed").map((item) => item.name);
          return (
            <ul class="feed">
              {failed.map(({ name, message, remedy, volumes }) => (
                <li key={name}>
                  <ToneIcon tone="warning" />
                  <div>
                    <strong>{message}</strong> <span class="muted">[{name}]</span>
                    <p class="muted">
                      <Remedy text={remedy} />
                    </p>
                    <div class="links">
                      {volumes.slice(0, VOLUMES_SHOWN).map((volume) => (
                        <VolumeLink key={volume.id} {...volume} />
                      ))}
                      {volumes.length > VOLUMES_SHOWN && <span>and {count(volumes.length - VOLUMES_SHOWN)} more</span>}
                    </div>
                  </div>
                </li>
              ))}
              {passed.length > 0 && (
                <li>
                  <ToneIcon tone="ok" />
                  <div>Passed: {passed.join(", ")}</div>
                </li>
              )}
            </ul>
          );
        }}
      </Loaded>
    </Card>
  );
}
