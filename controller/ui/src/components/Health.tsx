import { Remedies } from "../actions/remedies";
import type { Status } from "../api/types";
import { capitalize, count, sentence } from "../model/format";
import { href } from "../model/route";
import { ToneIcon } from "./Badge";
import { Command, Remedy } from "./Command";
import { VolumeLink } from "./VolumeCells";

const VOLUMES_SHOWN = 4;

/** Whether data is safe, what is wrong, and what to do about it. */
export function Health({ status }: { status: Status }) {
  return (
    <section class={`card health ${status.health}`} aria-label="Health">
      <h2 aria-live="polite">
        <ToneIcon tone={status.health} />
        {capitalize(status.summary)}
      </h2>
      {status.findings.length > 0 && (
        <ul class="feed">
          {status.findings.map((finding) => (
            <li key={finding.code + finding.message}>
              <ToneIcon tone={finding.severity === "info" ? "neutral" : finding.severity} />
              <div>
                <strong>{capitalize(finding.message)}</strong> <span class="muted">[{finding.code}]</span>
                <p class="muted">
                  <Remedy text={sentence(finding.remedy)} />{" "}
                  {finding.command &&
                    !finding.actions?.some(({ verb }) => finding.command.startsWith(`ashlar ${verb}`)) && (
                      <Command text={finding.command} />
                    )}
                </p>
                <Remedies actions={finding.actions ?? []} />
                <div class="links">
                  {finding.volumes.slice(0, VOLUMES_SHOWN).map((volume) => (
                    <VolumeLink key={volume.id} {...volume} />
                  ))}
                  {finding.volumeCount > VOLUMES_SHOWN && (
                    <a href={href("volumes", "", { finding: finding.code })}>
                      and {count(finding.volumeCount - VOLUMES_SHOWN)} more
                    </a>
                  )}
                </div>
              </div>
            </li>
          ))}
        </ul>
      )}
    </section>
  );
}
