// `make draw` runs this. The README has its variables.
import { mkdirSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import path from 'node:path';
import { createProgress } from '@tradewind/client/progress.ts';
import { z } from 'zod';
import { DRAWN_FOLDER } from './play/project.ts';
import { SIMULATED } from './play/simulated-run.ts';
import { PlayerProcess } from './search/player-process.ts';
import { describeReach } from './search/reach.ts';
import { search } from './search/search.ts';
import type { Sighting } from './search/tally.ts';
import { writeExample } from './search/write-example.ts';

const count = z.coerce.number().int().positive();
const variables = z.object({
  SEED: count.default(1),
  MINUTES: z.coerce.number().positive().optional(),
  SYSTEMS: count.optional(),
  PROCESSES: count.default(availableParallelism()),
  SHRINK: z.string().optional(),
});
const parsed = variables.safeParse(Object.fromEntries(Object.entries(process.env).filter(([, value]) => value)));
if (!parsed.success) {
  console.error(parsed.error.issues.map(({ path: [name], message }) => `${String(name)}: ${message}`).join('; '));
  process.exit(2);
}
const { SEED, SYSTEMS, MINUTES = SYSTEMS ? Infinity : 1, PROCESSES, SHRINK } = parsed.data;
const progress = createProgress(process.stderr);

function isShown({ name, isKnown }: Sighting): boolean {
  return SHRINK === undefined ? !isKnown : SHRINK.split(',').includes(name);
}

/** A breach is named as soon as it is found, since the search and the shrinking take long. */
function nameBreach(sighting: Sighting): void {
  if (sighting.isKnown && !isShown(sighting)) return;
  const { trial, finding } = sighting.first;
  progress.say(`✗ seed ${trial.seed} breaks ${finding.oracle}: ${finding.part}: ${finding.detail.slice(0, 600)}`);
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

const tally = await search({
  from: SEED,
  systems: SYSTEMS ?? Infinity,
  until: Date.now() + MINUTES * 60_000,
  processes: PROCESSES,
  progress,
  onSighting: nameBreach,
});
const reach = describeReach(tally.reach);
const unreached = path.join(DRAWN_FOLDER, 'unreached.txt');
mkdirSync(DRAWN_FOLDER, { recursive: true });
writeFileSync(unreached, `${reach.lines.join('\n')}\n`);
console.log([...tally.describe(), `packages/core: ${reach.summary}; see ${path.relative('.', unreached)}`].join('\n'));
const sightings = [...tally.sightings.values()];
for (const sighting of sightings.filter(isShown)) await showSmall(sighting);
process.exitCode = sightings.some(({ isKnown }) => !isKnown) ? 1 : 0;
