import { once } from 'node:events';
import path from 'node:path';
import { measureProgram } from './embedded/measure-program.ts';
import type { MeasuredProgram } from './embedded/measured-program.ts';
import { describeMeasurement } from './embedded/turns.ts';
import { costs, type Cost } from './profile/costs.ts';
import { profiledPhase } from './profile/phase.ts';
import type { Profiled } from './profile/preload.ts';

/** Prints where the embedded platform spends its CPU on an order. */
const say = (line: string) => void process.stdout.write(`${line}\n`);

async function begun(subject: MeasuredProgram): Promise<void> {
  subject.process.send('profile');
}

async function ended(subject: MeasuredProgram, settled: number): Promise<void> {
  const heard = once(subject.process, 'message');
  subject.process.send('profiled');
  const [{ profile }] = (await heard) as [Profiled];
  const per = (value: number) => (value / settled).toFixed(3).padStart(9);
  say(`${settled} orders settled while profiled`);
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
  phases: [profiledPhase(process.env)],
  flags: ['--import', path.join(import.meta.dirname, 'profile/preload.ts')],
  begun,
  ended,
});
say(`\n${measured.map(describeMeasurement).join('')}`);
