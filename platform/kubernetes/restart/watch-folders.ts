import { readdirSync, statSync, watch, type FSWatcher } from 'node:fs';
import path from 'node:path';

/** File changes within this time count as one change. */
const DEBOUNCE_MS = 100;

/**
 * Calls `changed` with their paths when files below these folders are written, created, replaced or removed. It watches each folder, not
 * the files: tar and most editors replace a file, which ends a watch on it. That is why `node --watch` sees only the
 * first change.
 */
export function watchFolders(roots: string[], changed: (paths: string[]) => void): void {
  const watchers = new Map<number, FSWatcher>();
  let paths: string[] = [];
  let quiet: NodeJS.Timeout | undefined;

  function poll(): void {
    const there = new Map(roots.flatMap(listFolders).map((folder) => [statSync(folder).ino, folder]));
    for (const [inode, watcher] of watchers) {
      if (there.has(inode)) continue;
      watcher.close();
      watchers.delete(inode);
    }
    for (const [inode, folder] of there)
      if (!watchers.has(inode))
        watchers.set(
          inode,
          watch(folder, (_, name) => seen(path.join(folder, name ?? ''))),
        );
  }

  function seen(file: string): void {
    paths.push(file);
    clearTimeout(quiet);
    quiet = setTimeout(() => {
      poll();
      changed(paths);
      paths = [];
    }, DEBOUNCE_MS);
  }

  poll();
}

/** Lists a folder and those below it. Packages and hidden folders, such as the compile cache, are never synced. */
function listFolders(root: string): string[] {
  const below = readdirSync(root, { withFileTypes: true }).filter(
    (entry) => entry.isDirectory() && entry.name !== 'node_modules' && !entry.name.startsWith('.'),
  );
  return [root, ...below.flatMap(({ name }) => listFolders(path.join(root, name)))];
}
