import path from 'node:path';
import type { Artifact, SyncRule } from './pipeline.ts';

/** A file that was saved, with its new text, or deleted. Its path is relative to the build context. */
export interface Change {
  file: string;
  text: string | undefined;
}

/** The changes that are synced to a container: texts by absolute path, and paths to remove. */
export interface Sync {
  write: Map<string, string>;
  remove: string[];
}

/**
 * Decides as skaffold does: if every changed file has a sync rule, all are copied into the running containers;
 * otherwise the image is rebuilt.
 * @param workdir of the image
 */
export function syncOf({ sync }: Artifact, changes: Change[], workdir: string): Sync | 'rebuild' {
  const found: Sync = { write: new Map(), remove: [] };
  for (const { file, text } of changes) {
    const places = placesOf(sync?.manual ?? [], file, workdir);
    if (places.length === 0) return 'rebuild';
    for (const place of places) {
      if (text === undefined) found.remove.push(place);
      else found.write.set(place, text);
    }
  }
  return found;
}

/** Returns a file's destinations in the container, one for each rule that matches. */
function placesOf(rules: SyncRule[], file: string, workdir: string): string[] {
  return rules
    .filter(({ src }) => path.posix.matchesGlob(file, src))
    .map(({ dest, strip = '' }) => {
      const below = file.startsWith(strip) ? file.slice(strip.length) : file;
      return path.posix.join(path.posix.isAbsolute(dest) ? '/' : workdir, dest, below);
    });
}
