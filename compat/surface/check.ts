import { readFileSync } from 'node:fs';
import path from 'node:path';
import { releases } from '../releases.ts';
import { applyExceptions, EXCEPTION_PAGES, parseExceptions, type Verdict } from './compare/exceptions.ts';
import { runOasdiff } from './compare/oasdiff.ts';
import { findBreaks } from './compare/surfaces.ts';
import { withoutRepeats } from './compare/without-repeats.ts';
import { readSurface, type Reading } from './read/surface.ts';
import { readRecorded } from './recorded.ts';
import { kinds } from './surface.ts';
import type { Tree } from './tree/tree.ts';

export const ROOT = path.join(import.meta.dirname, '../..');

export type Outcome = Verdict & Omit<Reading, 'surface'>;

/** Compares the surface of a tree with that of each release, and takes the listed exceptions out of the breaks. */
export async function checkSurface(tree: Tree, say: (line: string) => void): Promise<Outcome> {
  const versions = releases.map(({ version }) => version);
  const exceptions = parseExceptions(
    EXCEPTION_PAGES.map((page) => readFileSync(path.join(ROOT, page), 'utf8')).join('\n'),
    versions,
  );
  const recorded = versions.map((version) => ({ version, surface: readRecorded(version) }));

  const { surface: today, ...rest } = await readSurface(tree, (kind) => say(`  read ${kind}`));
  const differ = withoutRepeats(runOasdiff);
  const found = await Promise.all(recorded.map(({ version, surface }) => findBreaks(version, surface, today, differ)));
  const checked = kinds.filter((kind) => kind in today);
  return { ...applyExceptions(found.flat(), exceptions, checked), ...rest };
}
