import { rmSync } from 'node:fs';
import { fetchOutcomes } from '@tradewind/shop/demo/outcomes.ts';
import { processTreeUsage } from './process-usage.ts';
import { openClient, prepareLoad, type ShopOptions } from './closed-loop-load.ts';
import { startMeasuredProgram, type MeasuredProgram } from './measured-program.ts';

export interface MeasureOptions extends Omit<ShopOptions, 'client' | 'run'> {
  /** The program to measure. */
  program: string;
  folder: string;
  warmUpMs: number;
  /** Orders that are there before the warm-up, at least. The program restarts after them, so that they do not warm it up. */
  ordersBefore?: number;
  measureMs: number;
  /** More flags for Node. */
  flags?: string[];
  /** Called when the measured part of the load begins, and when it has ended. */
  begun?(subject: MeasuredProgram): Promise<void>;
  ended?(subject: MeasuredProgram, settled: number): Promise<void>;
}

/** Results of one run of a program. */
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
}

/** Starts a program without data, and measures it in the middle of a load. @throws Error when its data is inconsistent */
export async function measureProgram(options: MeasureOptions): Promise<ProgramMeasurement> {
  const { program, folder, flags } = options;
  const subject = await startMeasuredProgram(program, folder, { ...(flags && { flags }) });
  try {
    const measured = await measure(subject, options);
    const breaches = await subject.check();
    if (breaches.length > 0) throw new Error(`${program}: ${breaches.join('; ')}`);
    return measured;
  } finally {
    await subject.stop();
    rmSync(folder, { recursive: true, force: true });
  }
}

async function measure(subject: MeasuredProgram, options: MeasureOptions): Promise<ProgramMeasurement> {
  const { seed, warmUpMs, ordersBefore = 0, measureMs } = options;
  const client = openClient(subject);
  try {
    const run = `b${seed}`;
    const load = await prepareLoad({ ...options, client, run });
    if (ordersBefore > 0) {
      while (load.settled < ordersBefore) await load.runFor(1_000);
      await load.drain(60_000);
      await subject.restart();
    }
    const { pids } = subject;
    await load.runFor(warmUpMs);
    await options.begun?.(subject);
    await load.refresh();
    const before = {
      ...processTreeUsage(pids),
      settled: load.settled,
      at: performance.now(),
      load: process.cpuUsage(),
    };
    const since = new Date().toISOString();
    await load.runFor(measureMs);
    const after = {
      ...processTreeUsage(pids),
      settled: load.settled,
      at: performance.now(),
      load: process.cpuUsage(before.load),
    };
    await options.ended?.(subject, after.settled - before.settled);
    await load.drain(60_000);
    const { latency, byKind } = await fetchOutcomes(client, run, since);
    const wallMs = after.at - before.at;
    const settled = after.settled - before.settled;
    if (settled === 0) throw new Error('no order settled while it was measured');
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
      loadCores: (after.load.user + after.load.system) / 1000 / wallMs,
    };
  } finally {
    await client.close();
  }
}
