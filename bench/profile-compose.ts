import path from 'node:path';
import { measureProgram } from './embedded/measure-program.ts';
import { cpuByThread, type ThreadUsage } from './embedded/process-usage.ts';
import { describeMeasurement } from './embedded/turns.ts';
import { profiledPhase } from './profile/phase.ts';

/** Prints what each thread of this machine spends on an order in the compose topology. */
const say = (line: string) => void process.stdout.write(`${line}\n`);
let before = new Map<string, ThreadUsage>();

const measured = await measureProgram({
  program: path.join(import.meta.dirname, 'compose/tradewind.ts'),
  seed: 1,
  products: 1_000,
  customers: 500,
  phases: [profiledPhase(process.env)],
  begun() {
    before = cpuByThread();
    return Promise.resolve();
  },
  ended(_, settled) {
    say(`CPU, ms an order, of ${settled}`);
    const spent = new Map<string, number>();
    for (const [id, { program, thread, ms }] of cpuByThread()) {
      const name = program === thread ? program : `${program}: ${thread}`;
      spent.set(name, (spent.get(name) ?? 0) + (ms - (before.get(id)?.ms ?? 0)) / settled);
    }
    for (const [name, ms] of [...spent].sort((a, b) => b[1] - a[1]))
      if (ms >= 0.05) say(`${ms.toFixed(2).padStart(9)}  ${name}`);
    return Promise.resolve();
  },
});
say(`\n${measured.map(describeMeasurement).join('')}`);
