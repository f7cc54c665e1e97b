import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Bed } from '../../test/bed/bed.ts';
import { loadShop } from '../embedded/closed-loop-load.ts';
import type { Load } from '../embedded/load.ts';
import { startMeasuredProgram, type MeasuredProgram, type StartOptions } from '../embedded/measured-program.ts';
import { processTreeUsage } from '../embedded/process-usage.ts';
import type { SideName } from './sides.ts';

/** CPU per order in ms, by side. */
export type Round = Record<SideName, number>;

interface RoundsOptions {
  sides: Record<SideName, StartOptions>;
  rounds: number;
  products: number;
  customers: number;
  sliceMs: number;
  bed: Bed;
  say(line: string): void;
}

/** A platform with its load. */
interface Side {
  name: SideName;
  program: MeasuredProgram;
  load: Load;
}

const PROGRAM = path.join(import.meta.dirname, '../embedded/tradewind.ts');
const WINDOW = 40;
/** The wait for the work that follows the last order: the read model, notifications, and spans in flight. */
const AFTERWARDS_MS = 300;

/** Starts all sides, and gives each its share of the load in turn. */
export async function measureRounds({ sides, rounds, bed, say, sliceMs, ...size }: RoundsOptions): Promise<Round[]> {
  const opened: Side[] = [];
  const found: Round[] = [];
  for (const name of Object.keys(sides) as SideName[]) {
    const program = await startMeasuredProgram(PROGRAM, path.join(bed.folder, String(opened.length)), sides[name]);
    bed.defer(() => program.stop());
    const load = await loadShop(program, { seed: 1, ...size });
    bed.defer(() => load.close());
    opened.push({ name, program, load });
  }
  for (let round = 0; round <= rounds; round += 1) {
    const order = [...opened.slice(round % opened.length), ...opened.slice(0, round % opened.length)];
    const costs = new Map<SideName, number>();
    for (const side of round % 2 ? order : order.toReversed()) costs.set(side.name, await measure(side, sliceMs));
    if (round === 0) continue; // The first round only warms up.
    found.push(Object.fromEntries(opened.map(({ name }) => [name, costs.get(name)])) as Round);
    say(`  ${round}: ${opened.map(({ name }) => `${name} ${costs.get(name)?.toFixed(2)} ms`).join(', ')}`);
  }
  for (const { name, program } of opened) {
    const breaches = await program.check();
    if (breaches.length > 0) throw new Error(`${name}: ${breaches.join('; ')}`);
  }
  return found;
}

/** Runs a side's load for `ms`. @returns CPU per order, in ms */
async function measure({ program, load }: Side, ms: number): Promise<number> {
  const [settled, before] = [load.settled, processTreeUsage(program.pids)];
  await load.runFor(ms, { window: WINDOW });
  await load.drain(60_000);
  await sleep(AFTERWARDS_MS);
  const after = processTreeUsage(program.pids);
  return (after.nodeCpuMs + after.otherCpuMs - before.nodeCpuMs - before.otherCpuMs) / (load.settled - settled);
}
