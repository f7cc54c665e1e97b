import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

/** The list of the files that a program has read. The program writes it itself, through `note-reads.ts`. */
interface ReadFiles {
  /** The arguments for Node.js and the variables that make a program write the list. */
  nodeArgs: string[];
  env: Record<string, string>;
  clear(): void;
  /** Returns the first of these paths that is a file of the list, or a folder above one. */
  findAmong(paths: string[]): string | undefined;
}

/** Opens an empty list in a temporary folder, which also holds the program's compile cache, for a quicker restart. */
export function openReadFiles(): ReadFiles {
  const folder = mkdtempSync(path.join(tmpdir(), 'tradewind-restart-'));
  const list = path.join(folder, 'read-files');
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
  return {
    nodeArgs: ['--import', new URL('note-reads.ts', import.meta.url).href],
    env: { TRADEWIND_READ_FILES: list, NODE_COMPILE_CACHE: path.join(folder, 'compiled') },
    clear: () => writeFileSync(list, ''),
    findAmong(paths) {
      const files = readFileSync(list, 'utf8').split('\n');
      return paths.find((each) => {
        const changed = path.resolve(each);
        return files.some((file) => file === changed || file.startsWith(changed + path.sep));
      });
    },
  };
}
