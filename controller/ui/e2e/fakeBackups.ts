import type { Backup, FileInfo, Schemas } from "../src/api/types";
import { GIB } from "../src/testing/builders";

const createdAt = new Date(Date.now() - 600_000).toISOString();
const transfer = { node: "worker-1", doneBytes: 3 * GIB, totalBytes: 8 * GIB, message: "" };
const variants: Partial<Backup>[] = [
  { state: "running" },
  {},
  { verification: "passed", drill: "passed", drillMode: "restore", drillAt: createdAt },
  { verification: "damaged", message: "2 chunks are missing" },
  { state: "pending", stalled: true, message: "access denied" },
];

export const BACKUP_LISTS: Record<string, object[]> = {
  "/backups": variants.map(
    (variant, index): Backup => ({
      ...transfer,
      id: `backup-${index}`,
      name: `nightly-${index}`,
      target: "offsite",
      volumeId: "vol-pvc-1",
      volumeName: "pvc-1",
      namespace: "team-1",
      claim: "data-postgres-1",
      schedule: "nightly",
      group: "",
      state: "ready",
      stalled: false,
      createdAt,
      sizeBytes: 10 * GIB,
      uploadedBytes: GIB / 3,
      incremental: true,
      encrypted: false,
      verification: "none",
      ...variant,
    }),
  ),
  "/backup-targets": [
    {
      name: "offsite",
      spec: { url: "s3://backups/production" },
      state: "available",
      message: "",
    } satisfies Schemas["BackupTarget"],
  ],
  "/schedules": [
    {
      name: "nightly",
      spec: { cron: "0 2 * * *", target: "offsite", keep: 14 },
      lastRunAt: null,
      nextRunAt: createdAt,
      message: "",
    } satisfies Schemas["Schedule"],
  ],
  "/mirrors": [
    {
      name: "shop",
      spec: { target: "offsite", namespace: "shop", role: "standby" },
      state: "standby",
      dataAt: createdAt,
      lagSeconds: 600,
      stuck: true,
      message: "its target 'offsite' is unavailable: connection refused",
      volumes: [{ member: "data", volumeId: "vol-pvc-0", volumeName: "mirror.shop.data.0", backup: "backup-1" }],
    } satisfies Schemas["Mirror"],
  ],
  "/restores": [
    {
      ...transfer,
      volumeId: "vol-restored",
      volumeName: "restored",
      state: "restoring",
      applied: "",
      appliedAt: null,
      applying: "backup-1",
    } satisfies Schemas["Restore"],
    ...(["standby", "demoted"] as const).map((state, index): Schemas["Restore"] => ({
      ...transfer,
      totalBytes: 0,
      volumeId: `vol-pvc-${index}`,
      volumeName: `pvc-${index}`,
      state,
      applied: "backup-1",
      appliedAt: createdAt,
      applying: "",
    })),
  ],
};

export const file = (name: string, changes: Partial<FileInfo> = {}): FileInfo => ({
  name,
  type: "file",
  mode: 0o644,
  uid: 0,
  gid: 0,
  sizeBytes: 5,
  modifiedAt: createdAt,
  linkTarget: "",
  ...changes,
});

export const BACKUP_OBJECTS: Record<string, object> = {
  "/backups/backup-1": { ...BACKUP_LISTS["/backups"]?.[1], encrypted: true },
  "/backups/backup-1/files": {
    file: file("", { type: "directory" }),
    entries: [
      file("caf%E9", { type: "directory" }),
      file("it's%20large", { sizeBytes: GIB }),
      file("latest", { type: "link", linkTarget: "report.pdf" }),
      file("report.pdf"),
    ],
    more: false,
    data: "",
  } satisfies Schemas["FileContent"],
};
