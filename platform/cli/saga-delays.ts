import type { Observation } from '@tradewind/console/incidents/observation.ts';
import { ageOf } from '@tradewind/console/incidents/words.ts';
import { describeAwaited } from '@tradewind/core/sagas/inspection/describe-delays.ts';
import type { WorkerReport } from '@tradewind/core/workers/runtime/schemas.ts';
import { describeWaits } from '@tradewind/core/workers/waits.ts';
import { formatNumber } from './number-format.ts';
import { formatTable } from './table.ts';

/** Formats tables of the sagas that wait, of those that have timed out, and of the commands that wait. Empty ones are left out. */
export function formatDelays({ waiting, timedOut, backlogs }: Observation, now: number): string[] {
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

/** Returns what the commands of a worker wait for, and the longest wait. */
export function formatWaiting({ waiting }: WorkerReport, now: number): [string, string] {
  return waiting ? [describeWaits(waiting.for, formatNumber), ageOf(waiting.since, now)] : ['', ''];
}

function countOf({ sagas, isLeast }: { sagas: number; isLeast?: true }): string {
  return formatNumber(sagas) + (isLeast ? '+' : '');
}
