import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { createFolder } from '../../test/bed/bed.ts';

/** What the upgrade steps of the changelog change in a user's files: for each file, a text and what replaces it everywhere. */
export type Edits = Record<string, [text: string, replacement: string][]>;

/** @throws if a file lacks a text, so that no edit outlives its reason */
function applyEdits(folder: string, edits: Edits): void {
  for (const [name, replacements] of Object.entries(edits)) {
    const file = path.join(folder, name);
    for (const [text, replacement] of replacements) {
      const before = readFileSync(file, 'utf8');
      if (!before.includes(text)) throw new Error(`${file} lacks ${text}`);
      writeFileSync(file, before.replaceAll(text, replacement));
    }
  }
}

/** Copies a user's folder, and applies the upgrade steps to the copy. @returns the folder of the copy */
export function copyUpgraded(folder: string, edits: Edits): string {
  const copy = createFolder(`${path.basename(folder)}-upgraded`);
  cpSync(folder, copy, { recursive: true });
  writeFileSync(path.join(copy, 'package.json'), JSON.stringify({ type: 'module' }));
  applyEdits(copy, edits);
  return copy;
}
