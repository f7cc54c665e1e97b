import { describeAwaited, isAlarming, isDelayed } from '@tradewind/core/sagas/inspection/describe-delays.ts';
import { describeHeld } from '@tradewind/core/sagas/inspection/held-workers.ts';
import type { SagaList } from '@tradewind/core/sagas/inspection/schemas.ts';
import type { WorkerReport } from '@tradewind/core/workers/runtime/schemas.ts';
import { describeWaits } from '@tradewind/core/workers/waits.ts';
import { escapeControls } from '@tradewind/run/loader/escape-controls.ts';
import { formatNumber } from './number-format.ts';
import { formatAge } from './process-reports.ts';
import { formatTable } from './table.ts';

/** Most failures have passed before this time. */
const FAILING_FROM_MS = 30_000;

/** The part of `tradewind status` about work that waits, or that has been given up. */
export interface Delays {
  /** The open sagas by step. With `isLeast`, there are more open sagas than were counted. */
  waiting?: (NonNullable<SagaList['waiting']>[number] & { saga: string; isLeast?: true })[];
  timedOut?: (NonNullable<SagaList['timedOut']>[number] & { saga: string })[];
  /** The workers that are paused, or whose provider is down. */
  heldWorkers?: WorkerReport[];
  /** The workers for which commands wait outside of their queues. */
  backlogs?: WorkerReport[];
}

export function toDelays(lists: SagaList[], workers: WorkerReport[]): Delays {
  const waiting = lists.flatMap(({ name: saga, complete, waiting = [] }) =>
    waiting.map((each) => ({ saga, ...each, ...(!complete && { isLeast: true as const }) })),
  );
  const timedOut = lists.flatMap(({ name: saga, timedOut = [] }) => timedOut.map((each) => ({ saga, ...each })));
  const heldWorkers = workers.filter(({ status }) => status !== 'running');
  const backlogs = workers.filter((each) => each.waiting);
  return Object.fromEntries(
    Object.entries({ waiting, timedOut, heldWorkers, backlogs }).filter(([, all]) => all.length > 0),
  );
}

/** Formats tables of the sagas that wait, of those that have timed out, and of the commands that wait. Empty ones are left out. */
export function formatDelays({ waiting, timedOut, backlogs }: Delays, now: number): string[] {
  const waits = waiting?.map((each) => [
    each.saga,
    each.step,
    describeAwaited(each),
    countOf(each),
    ageOf(each.since, now),
  ]);
  const timeouts = timedOut?.map(({ saga, step, sagas, lastAt }) => [
    saga,
    step,
    formatNumber(sagas),
    `${ageOf(lastAt, now)} ago`,
  ]);
  const commands = backlogs?.map((each) => [each.worker, ...formatWaiting(each, now)]);
  return [
    ...(waits ? [formatTable(['SAGA', 'STEP', 'WAITS FOR', 'SAGAS', 'LONGEST'], waits)] : []),
    ...(timeouts ? [formatTable(['SAGA', 'STEP', 'TIMED OUT', 'LAST'], timeouts)] : []),
    ...(commands ? [formatTable(['WORKER', 'COMMANDS WAIT', 'LONGEST'], commands)] : []),
  ];
}

/** Says in a sentence each which delays need attention, and where to look next. */
export function listDelayTroubles(delays: Delays, now: number): string[] {
  const { waiting = [], timedOut = [], heldWorkers = [], backlogs = [] } = delays;
  return [
    ...heldWorkers.map(
      (held) =>
        escapeControls(describeHeld(held, ageOf(held.since ?? '', now))) +
        (held.status === 'paused' ? `: tradewind workers resume ${held.worker}` : '.'),
    ),
    ...backlogs.flatMap((each) => describeFailing(each, now) ?? []),
    ...waiting
      .filter((each) => isDelayed(each, now))
      .map(
        (each) =>
          `${countOf(each)} ${each.sagas === 1 ? `saga of ${each.saga} waits` : `sagas of ${each.saga} wait`} for ${describeAwaited(each)}, for up to ${ageOf(each.since, now)}.`,
      ),
    ...timedOut
      .filter((each) => isAlarming(each, now))
      .map(
        ({ saga, step, lastAt }) =>
          `The saga ${saga} timed out at ${step} ${ageOf(lastAt, now)} ago: tradewind sagas list --state cancelled --reason step-timed-out`,
      ),
  ];
}

/** Returns what the commands of a worker wait for, and the longest wait. */
export function formatWaiting({ waiting }: WorkerReport, now: number): [string, string] {
  return waiting ? [describeWaits(waiting.for, formatNumber), ageOf(waiting.since, now)] : ['', ''];
}

/** Commands that fail while their provider takes others point to a bug, or to their data. */
function describeFailing({ worker, status, waiting, lastError }: WorkerReport, now: number): string | undefined {
  const count = waiting?.for.retry ?? 0;
  if (status !== 'running' || !waiting || count === 0 || now - Date.parse(waiting.since) < FAILING_FROM_MS)
    return undefined;
  const subject = count === 1 ? `1 command of ${worker} keeps` : `${formatNumber(count)} commands of ${worker} keep`;
  return escapeControls(
    `${subject} failing${lastError ? ` (${lastError})` : ''}. The longest wait is ${ageOf(waiting.since, now)}.`,
  );
}

function countOf({ sagas, isLeast }: { sagas: number; isLeast?: true }): string {
  return formatNumber(sagas) + (isLeast ? '+' : '');
}

function ageOf(time: string, now: number): string {
  return formatAge(Math.max(0, now - Date.parse(time)));
}
