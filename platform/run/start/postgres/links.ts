import { existsSync, readFileSync, symlinkSync } from 'node:fs';
import path from 'node:path';

interface Link {
  source: string;
  target: string;
}

/**
 * Creates the symbolic links between PostgreSQL's libraries. An npm package can hold none, and not every npm runs the
 * install script that makes them.
 * @param native folder `native` of the package, or a copy of it.
 * @returns false if that folder is not writable.
 */
export function linkLibraries(native: string): boolean {
  const list = path.join(native, 'pg-symlinks.json');
  if (!existsSync(list)) return true;
  const links = JSON.parse(readFileSync(list, 'utf8')) as Link[];
  return links.every(({ source, target }) =>
    createLink(path.relative(path.dirname(target), source), path.join(native, path.relative('native', target))),
  );
}

function createLink(source: string, link: string): boolean {
  if (existsSync(link)) return true;
  try {
    symlinkSync(source, link);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EEXIST'; // Another start may have created the link first.
  }
}
