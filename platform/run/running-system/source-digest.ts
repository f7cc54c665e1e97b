import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';

const SOURCE = /\.[cm]?[jt]s$/;

/** Returns a digest of the source files in a folder and beneath it, apart from hidden folders and `node_modules`. */
export function digestSources(folder: string): string {
  const hash = createHash('sha256');
  for (const file of listSources(folder)) hash.update(`${path.relative(folder, file)}\0`).update(readFileSync(file));
  return hash.digest('base64url');
}

function* listSources(folder: string): Iterable<string> {
  for (const entry of listFolder(folder).toSorted((a, b) => (a.name < b.name ? -1 : 1))) {
    const place = path.join(folder, entry.name);
    if (entry.isFile() && SOURCE.test(entry.name)) yield place;
    if (entry.isDirectory() && entry.name !== 'node_modules' && !entry.name.startsWith('.')) yield* listSources(place);
  }
}

/** Lists a folder. An unreadable one, such as a database's, counts as empty: the system cannot load sources from it. */
function listFolder(folder: string) {
  try {
    return readdirSync(folder, { withFileTypes: true });
  } catch {
    return [];
  }
}
