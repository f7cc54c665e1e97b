import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach } from '@jest/globals';

/**
 * Puts a script on the PATH in place of a program, in a new folder for each test.
 * @returns a function that gives the path of a file beside the script.
 */
export function useStandIn(program: string, script: string): (file: string) => string {
  const pathBefore = process.env.PATH;
  let folder = '';
  beforeEach(() => {
    folder = mkdtempSync(path.join(tmpdir(), `tradewind-${program}-`));
    writeFileSync(path.join(folder, program), script, { mode: 0o755 });
    process.env.PATH = `${folder}:${pathBefore}`;
  });
  afterEach(() => {
    process.env.PATH = pathBefore;
    rmSync(folder, { recursive: true });
  });
  return (file) => path.join(folder, file);
}
