import type { Backlogs, BacklogSummary } from '@tradewind/event-store/backlog.ts';
import type { ServiceBacklogs } from '../../commands/runtime/backlog/backlogs.ts';
import { choose } from '../../commands/runtime/backlog/choose.ts';
import { isClosed, statusOf, type WorkerState } from '../../commands/runtime/backlog/state.ts';
import type { Wait } from '../waits.ts';
import type { WorkerReport } from './schemas.ts';

/** This many rows are asked whether they could start. If all could, so could the others that only wait for their turn. */
const MOST_ASKED = 1_000;
/** The rows that may be due, with what those wait for that cannot start. */
const MAY_START: Record<string, Wait> = {
  turn: 'limit',
  recheck: 'limit',
  replaced: 'limit',
  provider: 'provider',
  retry: 'retry',
};
const OTHERS: Record<string, Wait> = {
  call: 'call',
  command: 'call',
  earlier: 'earlier',
  suspects: 'suspects',
  server: 'server',
};

export interface WorkerPorts {
  store: Backlogs;
  backlogs: ServiceBacklogs | undefined;
}

/** How a worker stands. `running` counts only the calls that have rows. */
export type Standing = { report: WorkerReport; running: number; now: number };

/** Reads how these workers stand. It costs one statement, and one more for each worker that has rows. */
export async function readStandings({ store, backlogs }: WorkerPorts, queues: string[]): Promise<Standing[]> {
  const read = async (summary: BacklogSummary, at: number): Promise<Standing> => {
    const worker = queues[at] ?? '';
    const mayStart = summary.since !== null && !isClosed(summary.state, summary.now);
    const view = mayStart ? await store.stepBacklog(worker, { want: MOST_ASKED }) : undefined;
    const startable = view ? choose(view, backlogs?.of(worker)?.policy.limits ?? {}, Infinity).ids.length : 0;
    return { report: toReport(worker, summary, startable), running: summary.held, now: summary.now - summary.aheadMs };
  };
  return Promise.all((await store.summarizeBacklogs(queues)).map(read));
}

/** @param startable how many of the rows would start if a process had slots for them */
export function toReport(worker: string, summary: BacklogSummary, startable: number): WorkerReport {
  const { now, aheadMs, counts, since, error } = summary;
  const [state, commands] = [summary.state as WorkerState, Object.values(counts).reduce((sum, each) => sum + each, 0)];
  const status = statusOf(state, now);
  const waits = isClosed(state, now)
    ? { [state.paused ? 'pause' : 'provider']: commands }
    : countWaits(counts, startable, status === 'probing');
  return {
    worker,
    status,
    ...describeStatus(state, status, aheadMs),
    ...(since !== null && { waiting: { commands, since: toTime(since - aheadMs), for: waits } }),
    ...(error !== null && { lastError: error }),
  };
}

function describeStatus({ paused, held, probing }: WorkerState, status: WorkerReport['status'], aheadMs: number) {
  const show = (ms: number) => toTime(ms - aheadMs);
  if (paused) return { ...paused, since: show(paused.since) };
  if (held && status === 'held') return { since: show(held.since), until: show(held.until) };
  return probing && status === 'probing' ? { since: show(probing.since) } : {};
}

function countWaits(counts: BacklogSummary['counts'], startable: number, isOutage: boolean) {
  const waits: Partial<Record<Wait, number>> = {};
  const add = (wait: Wait, count: number) => count > 0 && (waits[wait] = (waits[wait] ?? 0) + count);
  const countOf = (stored: string) => counts[stored] ?? 0;
  let left = startable >= MOST_ASKED ? Math.max(startable, countOf('turn')) : startable;
  for (const [stored, wait] of Object.entries(MAY_START)) {
    const count = countOf(stored);
    // A probe that is due is no work that more processes would do.
    const starting = wait === 'retry' && isOutage ? 0 : Math.min(count, left);
    left -= starting;
    add('process', starting);
    add(wait === 'retry' && isOutage ? 'provider' : wait, count - starting);
  }
  for (const [stored, wait] of Object.entries(OTHERS)) add(wait, countOf(stored));
  return waits;
}

function toTime(ms: number): string {
  return new Date(ms).toISOString();
}
