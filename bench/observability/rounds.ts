import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { RetryingClient } from '@tradewind/client/client.ts';
import { openClient, prepareLoad, type ClosedLoopLoad } from '../embedded/closed-loop-load.ts';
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
  folder: string;
  say(line: string): void;
}

const PROGRAM = path.join(import.meta.dirname, '../embedded/tradewind.ts');
const RUN = 'traced';
const WINDOW = 40;
/** The wait for the work that follows the last order: the read model, notifications, and spans in flight. */
const AFTERWARDS_MS = 300;

/** Starts all sides, and gives each its share of the load in turn. */
export async function measureRounds({ sides, rounds, folder, say, ...options }: RoundsOptions): Promise<Round[]> {
  const opened: { name: SideName; side: Side }[] = [];
  const found: Round[] = [];
  try {
    for (const [at, name] of (Object.keys(sides) as SideName[]).entries())
      opened.push({ name, side: await Side.open(path.join(folder, String(at)), sides[name], options) });
    for (let round = 0; round <= rounds; round += 1) {
      const order = [...opened.slice(round % opened.length), ...opened.slice(0, round % opened.length)];
      const costs = new Map<SideName, number>();
      for (const { name, side } of round % 2 ? order : order.toReversed())
        costs.set(name, await side.measure(options.sliceMs));
      if (round === 0) continue; // The first round only warms up.
      found.push(Object.fromEntries(opened.map(({ name }) => [name, costs.get(name)])) as Round);
      say(`  ${round}: ${opened.map(({ name }) => `${name} ${costs.get(name)?.toFixed(2)} ms`).join(', ')}`);
    }
    for (const { name, side } of opened) await side.check(name);
    return found;
  } finally {
    for (const { side } of opened) await side.close();
  }
}

/** A platform with its load. */
class Side {
  readonly #program: MeasuredProgram;
  readonly #client: RetryingClient;
  readonly #load: ClosedLoopLoad;

  private constructor(program: MeasuredProgram, client: RetryingClient, load: ClosedLoopLoad) {
    this.#program = program;
    this.#client = client;
    this.#load = load;
  }

  static async open(
    folder: string,
    start: StartOptions,
    workload: Pick<RoundsOptions, 'products' | 'customers'>,
  ): Promise<Side> {
    const program = await startMeasuredProgram(PROGRAM, folder, start);
    const client = openClient(program);
    const load = await prepareLoad({ client, run: RUN, seed: 1, ...workload });
    return new Side(program, client, load);
  }

  /**
   * Runs the load for `ms`.
   * @returns CPU per order, in ms
   */
  async measure(ms: number): Promise<number> {
    const settled = this.#load.settled;
    const before = this.#cpuMs();
    await this.#load.runFor(ms, { window: WINDOW });
    await this.#load.drain(60_000);
    await sleep(AFTERWARDS_MS);
    return (this.#cpuMs() - before) / (this.#load.settled - settled);
  }

  async check(name: string): Promise<void> {
    const breaches = await this.#program.check();
    if (breaches.length > 0) throw new Error(`${name}: ${breaches.join('; ')}`);
  }

  async close(): Promise<void> {
    await this.#client.close();
    await this.#program.stop();
  }

  #cpuMs(): number {
    const { nodeCpuMs, otherCpuMs } = processTreeUsage(this.#program.pids);
    return nodeCpuMs + otherCpuMs;
  }
}
