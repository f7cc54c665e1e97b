import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from '@jest/globals';
import { partsOf } from '../design/lookups.ts';
import { DRAWN_FOLDER } from '../play/project.ts';
import { SIMULATED } from '../play/simulated/run.ts';
import { drawTrial, type Outcome, type Trial } from '../play/trial.ts';
import { printSystem } from '../print/print-system.ts';
import { shrink } from './shrink.ts';
import { writeExample } from './write-example.ts';

const finding = { oracle: 'a-planted-fault', part: '', detail: '' };
const TRADEWIND = path.resolve(import.meta.dirname, '../../../platform/cli/tradewind');

/** A fault that needs a write to an aggregate with snapshots, whose events a reaction takes. */
function isBroken({ design, visits }: Trial): boolean {
  const written = visits.flatMap(({ actions }) => actions.flatMap(({ part, does }) => (does === 'do' ? part : [])));
  const watched = partsOf(design, 'reaction').map(({ on }) => on);
  return partsOf(design, 'aggregate').some(
    ({ name, snapshots }) => snapshots && written.includes(name) && watched.includes(name),
  );
}

async function play(trial: Trial): Promise<Outcome> {
  printSystem(trial.design, { ...SIMULATED, edition: 'old' });
  return { findings: isBroken(trial) ? [finding] : [], counts: {}, used: [] };
}

test('a large system shrinks to what its fault needs, and is written as a project that a user can simulate', async () => {
  const trials = Array.from({ length: 300 }, (_, seed) => drawTrial(seed));
  const large = trials.find((trial) => trial.design.parts.length >= 8 && isBroken(trial))!;
  const { trial } = await shrink(large, finding, { play, mostRuns: 2_000, onRun: () => undefined });
  expect(Object.keys(trial.design)).toEqual(['parts']);
  expect(trial.design.parts.map((part) => Object.keys(part))).toEqual([
    ['kind', 'name', 'service', 'id', 'snapshots'],
    ['kind', 'name', 'service', 'on'],
  ]);
  expect(trial.visits.flatMap(({ actions }) => actions)).toHaveLength(1);

  mkdirSync(DRAWN_FOLDER, { recursive: true });
  const folder = mkdtempSync(path.join(DRAWN_FOLDER, 'example-'));
  try {
    await writeExample(folder, trial, SIMULATED);
    const printed = execFileSync(TRADEWIND, ['simulate', '--seeds', '2', '--json'], { cwd: folder, encoding: 'utf8' });
    const { name } = trial.design.parts[0]!;
    expect(JSON.parse(printed)).toMatchObject({ holds: true, seen: { [`POST /${name}/do 200`]: 2 } });
  } finally {
    rmSync(folder, { recursive: true });
  }
}, 60_000);
