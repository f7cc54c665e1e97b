import { renameSync, writeFileSync } from 'node:fs';

/** Writes a temporary file and renames it: after a crash or on a full disk, the file is complete or unchanged. */
export function writeFileAtomically(file: string, text: string, mode: number): void {
  const unfinished = `${file}.${process.pid}`;
  writeFileSync(unfinished, text, { mode });
  renameSync(unfinished, file);
}
