import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { withBed, type Bed } from '../../test/bed/bed.ts';
import { installProject } from '../../test/bed/install.ts';
import { readChoice, refuse } from '../../test/bed/settings.ts';
import { ROOT } from '../../test/bed/versions.ts';
import { findDeviations, toRow, updateRow, type Measured } from './compare.ts';
import type { Load } from './loads/load.ts';
import { measure } from './measure.ts';
import { choosePlan, rowsOf, type Visit } from './plan.ts';
import { describeCall, describeDeviations } from './report.ts';
import { openSite, type Site } from './site.ts';
import { formatTable, nameOf, parseTable, type Row, type RowKey } from './table.ts';

// `make budget` counts the work of each feature, and compares it with table.md. README.md has the variables.

const TABLE = path.join(import.meta.dirname, 'table.md');
const LAST_RUN = path.join(ROOT, '.cache/budget');

const { ONLY = '', WHY: why = '' } = process.env;
const only = ONLY.split(',').flatMap((part) => part.trim() || []);
const topology = readChoice('TOPOLOGY', 'both', 'serve', 'compose');
const isFull = readChoice('FULL', '0', '1') === '1';
const isWriting = readChoice('WRITE', '0', '1') === '1';
if (why && !isWriting) refuse('WHY gives the reason for a change of the table, so it needs WRITE=1.');
const say = (line: string) => void process.stdout.write(`${line}\n`);

const plan = choosePlan({ only, topology, isFull });
const planned = rowsOf(plan);
const unknown = only.find((part) => !planned.some(({ feature }) => feature.includes(part)));
if (unknown) refuse(`"${unknown}" in ONLY names no feature of ${TABLE}. The idle minute needs FULL=1.`);
const table = new Map(parseTable(readFileSync(TABLE, 'utf8')).map((row) => [nameOf(row), row]));
const results: { counted: Row; origins: string[]; failures: string[] }[] = [];

async function checkRow(site: Site, load: Load, key: RowKey): Promise<void> {
  const before = table.get(nameOf(key)) ?? toRow(key, {});
  const isEnough = (round: Measured) => !isWriting && findDeviations(before, round, isFull).length === 0;
  const measured = await measure(site, load, isEnough);
  await load.close?.();
  const row = isWriting ? updateRow(before, measured, why, isFull) : before;
  table.set(nameOf(key), row);
  const failures = describeDeviations(key, findDeviations(row, measured, isFull), measured.call);
  const counted = toRow(key, measured.counts);
  results.push({ counted, origins: describeCall(key, measured.call), failures });
  say(`${failures.length > 0 ? '✗' : '✓'} ${results.length} of ${planned.length}: ${nameOf(key)}`);
}

function visit(installations: Bed, { suite, setup, sizes, features }: Visit): Promise<void> {
  return withBed('budget', async (bed) => {
    const project = await installProject(bed, { system: suite.system, installations: installations.folder });
    const site = await openSite(project, setup);
    for (const size of sizes) {
      await suite.fill(site, size);
      for (const [feature, prepare] of features)
        await checkRow(site, await prepare(site, size), { feature, setup, size });
    }
  });
}

await withBed('installations', async (installations) => {
  await installProject(installations, { installations: installations.folder });
  for (const stage of plan) {
    const visits = stage.map((each) => visit(installations, each));
    // After one visit has failed, the other must still stop its servers.
    await Promise.allSettled(visits);
    await Promise.all(visits);
  }
});

mkdirSync(LAST_RUN, { recursive: true });
writeFileSync(`${LAST_RUN}/table.md`, formatTable(results.map(({ counted }) => counted)));
writeFileSync(`${LAST_RUN}/origins.txt`, results.flatMap(({ origins }) => origins).join('\n'));
if (isWriting) writeFileSync(TABLE, formatTable([...table.values()]));
const failed = results.filter(({ failures }) => failures.length > 0);
for (const line of failed.flatMap(({ failures }) => failures)) say(line);
say(
  `${results.length - failed.length} of ${results.length} rows hold. The counts and their origins are in ${LAST_RUN}.`,
);
if (failed.length > 0) say("To change the table: make budget WRITE=1 ONLY='feature', and WHY='the reason' for a rise.");
process.exit(failed.length > 0 ? 1 : 0);
