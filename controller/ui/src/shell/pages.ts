import {
  Activity,
  Archive,
  Camera,
  Database,
  FlaskConical,
  LayoutDashboard,
  ScrollText,
  Server,
  Trash2,
} from "lucide-preact";
import type { Identity } from "../api/types";
import { BackupFiles } from "../pages/BackupFiles";
import { Backups } from "../pages/Backups";
import { Events } from "../pages/Events";
import { Nodes } from "../pages/Nodes";
import { Operations } from "../pages/Operations";
import { Overview } from "../pages/Overview";
import { Snapshots } from "../pages/Snapshots";
import { Trash } from "../pages/Trash";
import { VolumeDetail } from "../pages/VolumeDetail";
import { Volumes } from "../pages/Volumes";
import { WhatIf } from "../pages/WhatIf";

const PAGES = [
  { path: "", title: "Overview", Icon: LayoutDashboard, View: Overview },
  { path: "volumes", title: "Volumes", Icon: Database, View: Volumes, Detail: VolumeDetail },
  { path: "nodes", title: "Nodes", Icon: Server, View: Nodes, clusterWide: true },
  { path: "snapshots", title: "Snapshots", Icon: Camera, View: Snapshots },
  { path: "backups", title: "Backups", Icon: Archive, View: Backups, Detail: BackupFiles },
  { path: "trash", title: "Trash", Icon: Trash2, View: Trash },
  { path: "operations", title: "Operations", Icon: Activity, View: Operations },
  { path: "what-if", title: "What if", Icon: FlaskConical, View: WhatIf, clusterWide: true },
  { path: "events", title: "Events", Icon: ScrollText, View: Events },
];

export const pagesFor = ({ role }: Identity) => PAGES.filter(({ clusterWide }) => !clusterWide || role !== "tenant");
