import { existsSync, mkdirSync, readFileSync, rmSync, statSync, utimesSync, watchFile, writeFileSync } from 'node:fs';
import path from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';

/** The bytes of each saved file as Latin-1, by its path in a pod. A deleted file has null. */
export type SavedFiles = Record<string, string | null>;

/** A ConfigMap holds at most 1 MiB. */
const MAX_BYTES = 1_000_000;
export const TOO_LARGE = 'The saved files exceed 1 MB, so no new pod starts its program. Restart skaffold.';

/** Packs the saved files for a ConfigMap. If they do not fit, the archive says only that. */
export function packSavedFiles(files: SavedFiles): { archive: Buffer; fits: boolean } {
  const archive = gzipSync(JSON.stringify(files));
  const fits = archive.length <= MAX_BYTES;
  return { archive: fits ? archive : gzipSync('null'), fits };
}

function unpack(archive: string): SavedFiles | null {
  return existsSync(archive) ? (JSON.parse(gunzipSync(readFileSync(archive)).toString()) as SavedFiles | null) : {};
}

/**
 * Writes the files that were saved before this container ran, since skaffold copies only to running pods. It goes on
 * watching the archive, which Kubernetes may have mounted just before a save.
 * @param folders files outside these folders belong to other programs, and are left out.
 * @returns whether the folders have the image's code or saved code, or lack saved code that did not fit into the archive.
 */
export function followSavedFiles(archive: string, folders: string[]): 'image' | 'saved' | 'incomplete' {
  const isOurs = (file: string) =>
    folders.some((folder) => path.resolve(file).startsWith(path.resolve(folder) + path.sep));
  const listOurs = (files: SavedFiles | null) => Object.entries(files ?? {}).filter(([file]) => isOurs(file));
  const first = unpack(archive);
  if (!first) return 'incomplete';
  const seen = new Map(listOurs(first));
  for (const [file, content] of seen) write(file, content);
  const startedAt = Date.now();
  watchFile(archive, { interval: 500 }, () => {
    for (const [file, content] of listOurs(unpack(archive))) {
      // A mounted archive can lag by a minute, so it must not replace what skaffold has copied.
      const isCopied = (statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0) > startedAt;
      if (!isCopied && seen.get(file) !== content) write(file, content);
      seen.set(file, content);
    }
  });
  return seen.size > 0 ? 'saved' : 'image';
}

function write(file: string, content: string | null): void {
  if (content === null) return rmSync(file, { force: true });
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, content, 'latin1');
  utimesSync(file, 0, 0); // The old date tells this file from one that skaffold has copied.
}
