import { useMemo } from "preact/hooks";
import type { Node, Volume } from "../api/types";
import { plural } from "../model/format";
import { byZone } from "../model/nodes";
import { impactOf, stops } from "../model/whatIf";
import { Badge } from "./Badge";
import { ZoneName } from "./Zone";

interface Props {
  nodes: Node[];
  volumes: Volume[];
  failed: ReadonlySet<string>;
  onChange: (failed: string[]) => void;
}

function Risk({ stopped }: { stopped: number }) {
  return stopped > 0 ? (
    <Badge tone="warning" label={`Stops ${plural(stopped, "volume")}`} />
  ) : (
    <Badge tone="ok" label="Tolerated" />
  );
}

/** Check boxes for nodes and zones. Each shows the effect of its failure alone, which reveals single points of failure. */
export function FailurePicker({ nodes, volumes, failed, onChange }: Props) {
  const zones = useMemo(() => {
    const stoppedBy = (names: string[]) => impactOf(volumes, new Set(names)).filter(stops).length;
    return byZone(nodes).map(([zone, members]) => {
      const names = members.map((node) => node.name);
      return {
        zone,
        names,
        stopped: stoppedBy(names),
        members: members.map((node) => ({ node, stopped: stoppedBy([node.name]) })),
      };
    });
  }, [nodes, volumes]);
  const checkbox = (names: string[]) => {
    const checked = names.every((name) => failed.has(name));
    const others = [...failed].filter((name) => !names.includes(name));
    return {
      checked,
      indeterminate: !checked && others.length < failed.size,
      onChange: () => onChange(checked ? others : [...others, ...names]),
    };
  };
  return (
    <div class="zones">
      {zones.map(({ zone, names, stopped, members }) => (
        <div key={zone} class="zone picker">
          {zone && (
            <header>
              <label>
                <input type="checkbox" {...checkbox(names)} />
                <ZoneName zone={zone} />
                <Risk stopped={stopped} />
              </label>
            </header>
          )}
          {members.map(({ node, stopped }) => (
            <label key={node.name} class="tile">
              <input type="checkbox" {...checkbox([node.name])} />
              <span class="name">{node.name}</span>
              {node.reachable ? <Risk stopped={stopped} /> : <Badge tone="critical" label="Down now" />}
            </label>
          ))}
        </div>
      ))}
    </div>
  );
}
