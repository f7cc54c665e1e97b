import { once } from 'node:events';
import path from 'node:path';
import { activityPerOrder, readActivity, type DatabaseActivity } from './embedded/database-activity.ts';
import { measureProgram } from './embedded/measure-program.ts';
import type { MeasuredProgram } from './embedded/measured-program.ts';
import { describeMeasurement } from './embedded/turns.ts';
import { costs, type Cost } from './profile/costs.ts';
import { profiledPhase } from './profile/phase.ts';
import type { Profiled } from './profile/preload.ts';

/** Prints what the embedded platform spends on an order: rows, statements and CPU. */
const say = (line: string) => void process.stdout.write(`${line}\n`);
let before: DatabaseActivity;

async function begun(subject: MeasuredProgram): Promise<void> {
  subject.process.send('profile');
  before = await readActivity(subject.folder);
}

async function ended(subject: MeasuredProgram, settled: number): Promise<void> {
  const after = await readActivity(subject.folder);
  const heard = once(subject.process, 'message');
  subject.process.send('profiled');
  const [{ statements, profile }] = (await heard) as [Profiled];
  const per = (value: number) => (value / settled).toFixed(3).padStart(9);
  say(`${settled} orders settled while profiled\n\n inserted  updated  deleted     read  KB more  an order`);
  for (const [name, table] of activityPerOrder(before, after, settled).tables) {
    const counts = [table.inserted, table.updated, table.deleted, table.read, table.kilobytes];
    if (counts.some((count) => count >= 0.05))
      say(`${counts.map((count) => count.toFixed(2).padStart(9)).join('')}  ${name}`);
  }
  say('\nround trips\n    order     ms each');
  const rows = Object.entries(statements)
    .filter(([, { times }]) => times > 0)
    .sort((a, b) => b[1].times - a[1].times);
  for (const [name, { times, ms }] of rows) say(`${per(times)} ${(ms / times).toFixed(2).padStart(9)}  ${name}`);
  say(`${per(rows.reduce((sum, [, { times }]) => sum + times, 0))} in all`);
  const { self, inclusive, modules } = costs(profile);
  const table = (title: string, found: Cost[], most: number) => {
    say(`\n${title}, ms an order`);
    for (const { name, ms } of found.slice(0, most)) say(`${per(ms)}  ${name}`);
  };
  table('CPU of Node by module', modules, 30);
  table('CPU of Node by function, itself', self, 40);
  table('CPU of Node by function, with what it calls', inclusive, 90);
}

const measured = await measureProgram({
  program: path.join(import.meta.dirname, 'embedded/tradewind.ts'),
  seed: 1,
  products: 1_000,
  customers: 500,
  phases: [{ ...profiledPhase(process.env), counted: true }],
  flags: ['--import', path.join(import.meta.dirname, 'profile/preload.ts')],
  begun,
  ended,
});
say(`\n${measured.map(describeMeasurement).join('')}`);
