// `make draw` runs this. The README has its variables.
import { mkdirSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import path from 'node:path';
import { createProgress } from '@tradewind/client/progress.ts';
import { z } from 'zod';
import { withBed } from '../bed/bed.ts';
import { installProject } from '../bed/install.ts';
import { DRAWN_FOLDER } from './play/project.ts';
import { SERVED } from './play/served/play.ts';
import { SIMULATED } from './play/simulated/run.ts';
import { PlayerProcess } from './search/player-process.ts';
import { describeReach } from './search/reach.ts';
import { search } from './search/search.ts';
import type { Sighting, Tally } from './search/tally.ts';
import { writeExample } from './search/write-example.ts';

const count = z.coerce.number().int().positive();
const variables = z.object({
  SEED: count.default(1),
  MINUTES: z.coerce.number().positive().optional(),
  SYSTEMS: count.optional(),
  PROCESSES: count.default(availableParallelism()),
  TOPOLOGY: z.literal('serve').optional(),
  SHRINK: z.string().optional(),
});
const parsed = variables.safeParse(Object.fromEntries(Object.entries(process.env).filter(([, value]) => value)));
if (!parsed.success) {
  console.error(parsed.error.issues.map(({ path: [name], message }) => `${String(name)}: ${message}`).join('; '));
  process.exit(2);
}
const { SEED, SYSTEMS, MINUTES = SYSTEMS ? Infinity : 1, PROCESSES, TOPOLOGY, SHRINK } = parsed.data;
const progress = createProgress(process.stderr);

function isShown({ name }: Sighting): boolean {
  return SHRINK === undefined || SHRINK.split(',').includes(name);
}

/** A breach is named as soon as it is found, since the search and the shrinking take long. */
function nameBreach(sighting: Sighting): void {
  const { trial, finding } = sighting.first;
  const traits = finding.traits?.length ? ` (${finding.traits.join(', ')})` : '';
  progress.say(
    `✗ seed ${trial.seed} breaks ${finding.oracle}${traits}: ${finding.part}: ${finding.detail.slice(0, 600)}`,
  );
}

async function showSmall({ name, first }: Sighting): Promise<void> {
  using player = new PlayerProcess();
  player.onShrinking = (runs) => progress.show(`shrinking seed ${first.trial.seed} for ${name}: run ${runs}`);
  const { trial, finding, runs } = await player.ask('shrink', first);
  progress.end();
  const files = await writeExample(path.join(DRAWN_FOLDER, name), trial, SIMULATED);
  for (const [file, text] of files) console.log(`\n// ${path.relative('.', file)}\n${text}`);
  const { replicas, oneDatabase, faults = [] } = trial.plan ?? {};
  console.log(`✗ ${finding.oracle}: ${finding.part}: ${finding.detail}`);
  console.log(`  with ${JSON.stringify({ replicas, oneDatabase, provider: trial.design.provider })}`);
  for (const fault of faults) console.log(`  and the fault ${JSON.stringify(fault)}`);
  console.log(`  shrunk in ${runs} runs; again: make draw SEED=${trial.seed} SYSTEMS=1`);
}

/** A run under `serve` takes a minute and does not repeat, so its system is written out as it is. */
async function showWhole({ name, first }: Sighting): Promise<void> {
  const folder = path.join(DRAWN_FOLDER, name);
  await writeExample(folder, first.trial, SERVED);
  console.log(
    `${name}: its system is in ${path.relative('.', folder)}; again: make draw TOPOLOGY=serve SEED=${first.trial.seed} SYSTEMS=1`,
  );
}

function searchIn(installed: string | undefined): Promise<Tally> {
  const limits = { from: SEED, systems: SYSTEMS ?? Infinity, until: Date.now() + MINUTES * 60_000 };
  return search({ ...limits, processes: PROCESSES, installed, progress, onSighting: nameBreach });
}

function showReach({ reach }: Tally): void {
  const { summary, lines } = describeReach(reach);
  const file = path.join(DRAWN_FOLDER, 'unreached.txt');
  mkdirSync(DRAWN_FOLDER, { recursive: true });
  writeFileSync(file, `${lines.join('\n')}\n`);
  console.log(`packages/core: ${summary}; see ${path.relative('.', file)}`);
}

const isServed = TOPOLOGY === 'serve';
const tally = isServed
  ? await withBed('drawn', async (bed) => searchIn((await installProject(bed)).folder))
  : await searchIn(undefined);
console.log(tally.describe().join('\n'));
if (!isServed) showReach(tally);
const sightings = [...tally.sightings.values()];
for (const sighting of sightings.filter(isShown)) await (isServed ? showWhole(sighting) : showSmall(sighting));
process.exitCode = sightings.length > 0 ? 1 : 0;
