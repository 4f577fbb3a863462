// "npm run typecheck" generates this module. The bundler does not need it.
import type { components } from "../../target/api";

export type Schemas = components["schemas"];

export type Backup = Schemas["Backup"];
export type Cluster = Schemas["Cluster"];
export type ClusterEvent = Schemas["Event"];
export type Disk = Schemas["Disk"];
export type FileInfo = Schemas["FileInfo"];
export type Identity = Schemas["Identity"];
export type IoSample = Schemas["IoSample"];
export type Node = Schemas["Node"];
export type Operation = Schemas["Operation"];
export type Problem = Schemas["Problem"];
export type Rebuild = Schemas["Rebuild"];
export type Replica = Schemas["Copy"];
export type Restore = Schemas["Restore"];
export type Snapshot = Schemas["Snapshot"];
export type Status = Schemas["Status"];
export type Trashed = Schemas["TrashedVolume"];
export type Volume = Schemas["Volume"];
