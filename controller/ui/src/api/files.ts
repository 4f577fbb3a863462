import { change, path } from "./client";
import type { Schemas } from "./types";

export interface FileSource {
  backup: string;
  keySecret?: string;
}

/** The browser holds a whole file until it is saved. */
export const DOWNLOAD_BYTES_MAX = 512 * 2 ** 20;

export const readFiles = ({ backup, keySecret }: FileSource, read: Schemas["FileRead"]) =>
  change<Schemas["FileContent"]>("POST", path`/backups/${backup}/files`, { ...read, keySecret });

/** Returns the complete file, or throws. */
export async function download(
  source: FileSource,
  filePath: string,
  signal: AbortSignal,
  progress: (doneBytes: number) => void,
): Promise<Blob> {
  const parts: Blob[] = [];
  for (let offset = 0; ;) {
    const { file, data } = await readFiles(source, { path: filePath, offset });
    signal.throwIfAborted();
    const part = new Blob([Uint8Array.from(atob(data), (byte) => byte.charCodeAt(0))]);
    parts.push(part);
    offset += part.size;
    progress(offset);
    // This type keeps the browser from rendering a tenant's HTML in the UI's origin.
    if (offset >= file.sizeBytes) return new Blob(parts, { type: "application/octet-stream" });
    if (part.size === 0)
      throw new Error(`The file ended after ${offset} of ${file.sizeBytes} bytes. Verify the backup.`);
  }
}
