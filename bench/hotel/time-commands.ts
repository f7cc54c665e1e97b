import type { Project } from '../../test/bed/project.ts';
import { figure } from '../pages/figures.ts';
import type { BookingLoad } from './booking-load.ts';

const STEADY = { window: 64, perSecond: 20 };
const [CUT_AFTER_MS, LONGEST_MS] = [45_000, 300_000];
/** Fewer bookings have no 99th percentile. */
const LEAST_BOOKINGS = 100;

/** A rebuild goes on after its command is cut off, so it comes last. */
const COMMANDS = [
  'token --role operator',
  'serve --migrate-only',
  'status',
  'routes',
  'log-level',
  'call GET /bookings status=cancelled',
  'sagas list',
  'sagas list --state cancelled',
  'sagas show past-1',
  'sagas cancel open-1',
  'sagas cancel --all --dry-run',
  'sagas resume --all',
  'parked list',
  'dead-letters list',
  'dead-letters archived',
  'events state room past-1',
  'events tail',
  'events tail --type refused',
  'storage show',
  'ledger acknowledgements',
  'ledger check --allow-in-flight',
  'rehearse --against ../empty --sample 5',
  'recover',
  'recover --full --dry-run',
  'projections list',
  'projections rebuild status',
];

/** Runs each command once, beside a steady load. @returns a table with its header */
export async function timeCommands(project: Project, load: BookingLoad, say: (line: string) => void) {
  const table = [['command', 'seconds', 'its own estimate, if it was cut off', 'p99 of bookings meanwhile, ms']];
  for (const line of COMMANDS) {
    await load.prepareFor(LONGEST_MS / 2, STEADY);
    const [began, before] = [new Date(), load.settled];
    const { seconds, estimate } = await runBeside(project, load, line);
    await load.drain();
    const { p99 } = (await load.outcomesSince(began.toISOString())).latency;
    table.push([`\`${line}\``, figure(seconds), estimate, load.settled - before < LEAST_BOOKINGS ? '' : figure(p99)]);
    say(`  ${table.at(-1)?.join(' | ')}`);
  }
  return table;
}

async function runBeside(project: Project, load: BookingLoad, line: string) {
  const [began, command] = [Date.now(), project.start(...line.split(' '))];
  let endedAt = 0;
  void command.ended.then(() => (endedAt = Date.now()));
  const estimate = () => command.err.match(/[\d,]+ (s|min|h) left/g)?.at(-1) ?? 'none';
  const goesOn = (tookMs: number) => tookMs < CUT_AFTER_MS || tookMs + toMs(estimate()) < LONGEST_MS;
  while (!endedAt && goesOn(Date.now() - began)) await load.runFor(1_000, STEADY);
  if (endedAt && command.child.exitCode !== 0) throw new Error(`${line} has failed: ${command.out}${command.err}`);
  const result = { seconds: ((endedAt || Date.now()) - began) / 1_000, estimate: endedAt ? '' : estimate() };
  await command.stop('SIGINT');
  return result;
}

function toMs(estimate: string): number {
  const [count = '', unit = ''] = estimate.replaceAll(',', '').split(' ');
  return Number(count) * ({ s: 1_000, min: 60_000, h: 3_600_000 }[unit] ?? NaN);
}
