import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

/** The list of the files that a program has read. The program writes it itself, through `note-reads.ts`. */
interface ReadFiles {
  /** The arguments for Node.js and the variables that make a program write the list. */
  nodeArgs: string[];
  env: Record<string, string>;
  /** Begins the list again, with these files. */
  reset(files: string[]): void;
  /** Returns the first of these paths that is a file of the list, a folder above one, or SQL in a listed folder. */
  findAmong(paths: string[]): string | undefined;
}

/** Opens an empty list in a temporary folder. That folder also holds the compile cache, unless the image brings one. */
export function openReadFiles(): ReadFiles {
  const folder = mkdtempSync(path.join(tmpdir(), 'tradewind-restart-'));
  const list = path.join(folder, 'read-files');
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
  return {
    nodeArgs: ['--import', new URL('note-reads.ts', import.meta.url).href],
    env: {
      TRADEWIND_READ_FILES: list,
      NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE ?? path.join(folder, 'compiled'),
    },
    reset: (files) => writeFileSync(list, files.map((file) => `${file}\n`).join('')),
    findAmong(paths) {
      const files = readFileSync(list, 'utf8').split('\n');
      return paths.find((each) => {
        const changed = path.resolve(each);
        // A new migration is a file that the program has not read, in a folder that it has listed.
        if (changed.endsWith('.sql') && files.includes(path.dirname(changed))) return true;
        return files.some((file) => file === changed || file.startsWith(changed + path.sep));
      });
    },
  };
}
