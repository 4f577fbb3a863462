import { MirrorActions } from "../actions/mirrors";
import { useMirrors } from "../api/queries";
import { capitalize, plural } from "../model/format";
import { Age } from "./Age";
import { Badge } from "./Badge";
import { Loaded } from "./Loaded";
import { Card } from "./Page";

const TONES = {
  pending: "busy",
  syncing: "busy",
  standby: "ok",
  promoting: "busy",
  primary: "ok",
  demoting: "busy",
  demoted: "ok",
} as const;

export function Mirrors() {
  return (
    <Loaded query={useMirrors()}>
      {(mirrors) =>
        mirrors.length > 0 && (
          <Card title="Mirrors">
            <ul class="feed">
              {mirrors.map((mirror) => (
                <li key={mirror.name}>
                  <div>
                    <strong>{mirror.name}</strong>
                    <small>
                      {plural(mirror.volumes.length, "volume")} · through {mirror.spec.target}
                      {mirror.dataAt && mirror.lagSeconds !== null && (
                        <>
                          {" · data from "}
                          <Age time={mirror.dataAt} />
                        </>
                      )}
                    </small>
                    <p>{capitalize(mirror.message)}</p>
                    <MirrorActions mirror={mirror} />
                  </div>
                  <Badge label={capitalize(mirror.state)} tone={mirror.stuck ? "warning" : TONES[mirror.state]} />
                </li>
              ))}
            </ul>
          </Card>
        )
      }
    </Loaded>
  );
}
