import { withBed } from '../../test/bed/bed.ts';
import { loadShop, type ShopSize } from './closed-loop-load.ts';
import type { Load, Pressure } from './load.ts';
import { startCounting, type OrderCounts } from './counts.ts';
import { startMeasuredProgram, type MeasuredProgram, type StartOptions } from './measured-program.ts';
import { processTreeUsage } from './process-usage.ts';
import { watchForStall, type Stall } from './stall.ts';

/** One load under which a program is measured. */
export interface Phase extends Pressure {
  warmUpMs: number;
  measureMs: number;
  /** Whether the work of the program's own PostgreSQL is counted too. */
  counted?: boolean;
  /** Measures from an empty window until it is empty again. Sagas that end in waves would make a fixed time misleading. */
  isWhole?: boolean;
}

export interface MeasureOptions extends Partial<ShopSize>, StartOptions {
  /** The program to measure. */
  program: string;
  seed: number;
  /** Makes the load. Default: the shop's orders. */
  openLoad?(subject: MeasuredProgram): Promise<Load>;
  /** The program gets these loads one after the other, and settles all orders between them. */
  phases: Phase[];
  /** Called when the measured part of a phase begins, and when it has ended. */
  begun?(subject: MeasuredProgram): Promise<void>;
  ended?(subject: MeasuredProgram, settled: number): Promise<void>;
}

/** Results of one phase of one run of a program. */
export interface ProgramMeasurement {
  perSecond: number;
  latency: { p50: number; p95: number; p99: number };
  confirmed: number;
  megabytes: number;
  /** CPU per settled order, in ms. */
  nodeMs: number;
  /** CPU per settled order of the servers that the program started, in ms. */
  serverMs: number;
  /** CPU of the program and of the load generator, in cores. */
  cores: number;
  loadCores: number;
  counts?: OrderCounts | undefined;
  stall?: Stall | undefined;
}

interface Running {
  subject: MeasuredProgram;
  load: Load;
}

/** Starts a program without data, and measures it in the middle of each phase. @throws Error when its data is inconsistent */
export function measureProgram(options: MeasureOptions): Promise<ProgramMeasurement[]> {
  const { program, phases } = options;
  return withBed('bench', async (bed) => {
    const subject = await startMeasuredProgram(program, bed.folder, options);
    bed.defer(() => subject.stop());
    const load = await (options.openLoad?.(subject) ?? loadShop(subject, options));
    bed.defer(() => load.close());
    const running = { subject, load };
    const measured: ProgramMeasurement[] = [];
    for (const phase of phases) measured.push(await measure(running, phase, options));
    const breaches = await subject.check();
    if (breaches.length > 0) throw new Error(`${program}: ${breaches.join('; ')}`);
    bed.isKept = measured.some(({ stall }) => stall);
    return measured;
  });
}

async function measure(
  { subject, load }: Running,
  phase: Phase,
  hooks: Pick<MeasureOptions, 'begun' | 'ended'>,
): Promise<ProgramMeasurement> {
  const observe = async () => {
    await load.refresh();
    return {
      settled: load.settled,
      at: performance.now(),
      load: process.cpuUsage(),
      ...processTreeUsage(subject.pids),
    };
  };
  await load.prepareFor?.(phase.warmUpMs + phase.measureMs, phase);
  const endWatch = watchForStall(load);
  await load.runFor(phase.warmUpMs, phase);
  if (phase.isWhole) await load.drain(60_000);
  await hooks.begun?.(subject);
  const endCounting = phase.counted ? await startCounting(subject) : undefined;
  const before = await observe();
  const since = new Date().toISOString();
  await load.runFor(phase.measureMs, phase);
  if (phase.isWhole) await load.drain(60_000);
  const after = await observe();
  const settled = after.settled - before.settled;
  if (settled === 0) throw new Error('No order settled while the program was measured.');
  const counts = await endCounting?.(settled);
  await hooks.ended?.(subject, settled);
  await load.drain(60_000);
  const stall = endWatch();
  const { latency, byKind } = await load.outcomesSince(since);
  const wallMs = after.at - before.at;
  const nodeMs = after.nodeCpuMs - before.nodeCpuMs;
  const serverMs = after.otherCpuMs - before.otherCpuMs;
  return {
    perSecond: settled / (wallMs / 1000),
    latency,
    megabytes: after.megabytes,
    confirmed: (byKind.get('confirmed') ?? 0) / [...byKind.values()].reduce((sum, each) => sum + each, 0),
    nodeMs: nodeMs / settled,
    serverMs: serverMs / settled,
    cores: (nodeMs + serverMs) / wallMs,
    loadCores: (after.load.user + after.load.system - before.load.user - before.load.system) / 1000 / wallMs,
    counts,
    stall,
  };
}
