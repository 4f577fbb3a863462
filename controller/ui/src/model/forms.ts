import type { Schemas } from "../api/types";

/** Reads a form's field; empty if the form lacks it, or for a box that is not ticked. */
export type Reader = (name: string) => string;

function readers(field: Reader) {
  const text = (name: string) => field(name).trim() || undefined;
  return {
    text,
    flag: (name: string) => field(name) !== "",
    number: (name: string) => (text(name) ? Number(text(name)) : undefined),
  };
}

export function targetSpec(field: Reader): Schemas["BackupTargetSpec"] {
  const { text, flag, number } = readers(field);
  return {
    url: text("url") ?? "",
    endpoint: text("endpoint"),
    region: text("region"),
    secret: text("secret"),
    ca: text("ca"),
    rate: text("rate"),
    pollSeconds: number("pollSeconds"),
    workloadIdentity: flag("workloadIdentity"),
    virtualHosted: flag("virtualHosted"),
    readOnly: flag("readOnly"),
    encrypted: flag("encrypted") || undefined,
    keySecret: text("keySecret"),
    allowCrossNamespaceRestore: flag("allowCrossNamespaceRestore"),
  };
}

export function scheduleSpec(field: Reader): Schemas["ScheduleSpec"] {
  const { text, flag, number } = readers(field);
  return {
    cron: text("cron") ?? "",
    timeZone: text("timeZone"),
    target: text("target"),
    namespace: text("namespace"),
    selector: text("selector"),
    volumes: field("volumes")
      .split(/[\s,]+/)
      .filter(Boolean),
    group: flag("group"),
    keep: number("keep"),
    keepHourly: number("keepHourly"),
    keepDaily: number("keepDaily"),
    keepWeekly: number("keepWeekly"),
    keepMonthly: number("keepMonthly"),
    expireDeleted: text("expireDeleted"),
    skipUnchanged: flag("skipUnchanged") || undefined,
    drill: text("drill"),
    drillEvery: number("drillEvery"),
    drillKeySecret: text("drillKeySecret"),
    suspend: flag("suspend"),
  };
}
