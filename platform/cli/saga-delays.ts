import { describeAwaited, isAlarming, isDelayed } from '@tradewind/core/sagas/inspection/describe-delays.ts';
import type { SagaList } from '@tradewind/core/sagas/inspection/schemas.ts';
import type { WorkerReport } from '@tradewind/core/workers/runtime/schemas.ts';
import { kebabCase } from '@tradewind/messages/names.ts';
import { escapeControls } from '@tradewind/run/loader/escape-controls.ts';
import { formatNumber } from './number-format.ts';
import { formatAge } from './process-reports.ts';
import { formatTable } from './table.ts';

/** The part of `tradewind status` about work that waits, or that has been given up. */
export interface Delays {
  /** The open sagas by step. With `isLeast`, there are more open sagas than were counted. */
  waiting?: (NonNullable<SagaList['waiting']>[number] & { saga: string; isLeast?: true })[];
  timedOut?: (NonNullable<SagaList['timedOut']>[number] & { saga: string })[];
  /** The workers that are paused, or whose provider is down. */
  heldWorkers?: WorkerReport[];
}

export function toDelays(lists: SagaList[], workers: WorkerReport[]): Delays {
  const waiting = lists.flatMap(({ name: saga, complete, waiting = [] }) =>
    waiting.map((each) => ({ saga, ...each, ...(!complete && { isLeast: true as const }) })),
  );
  const timedOut = lists.flatMap(({ name: saga, timedOut = [] }) => timedOut.map((each) => ({ saga, ...each })));
  const heldWorkers = workers.filter(({ status }) => status !== 'running');
  return Object.fromEntries(Object.entries({ waiting, timedOut, heldWorkers }).filter(([, all]) => all.length > 0));
}

/** Whether the sagas that have had no answer for long only wait for workers that are held, and so need no operator. */
export function waitForHeldWorkers(
  { needOperator = 0, waiting = [], counts }: SagaList,
  workers: WorkerReport[],
): boolean {
  const held = workers.filter(({ status }) => status !== 'running').map(({ worker }) => worker);
  const atHeld = waiting.filter((each) => each.for === 'answer' && held.includes(toWorkerName(each.message ?? '')));
  return counts['compensation-failed'] === 0 && needOperator <= atHeld.reduce((sum, { sagas }) => sum + sagas, 0);
}

/** Returns the name of a command's worker, such as `shop.send-mail` for `shop.SendMail`. */
export function toWorkerName(command: string): string {
  return command.split('.').map(kebabCase).join('.');
}

/** Formats a table of the sagas that wait, and one of those that have timed out. Empty ones are left out. */
export function formatDelays({ waiting, timedOut }: Delays, now: number): string[] {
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
  return [
    ...(waits ? [formatTable(['SAGA', 'STEP', 'WAITS FOR', 'SAGAS', 'LONGEST'], waits)] : []),
    ...(timeouts ? [formatTable(['SAGA', 'STEP', 'TIMED OUT', 'LAST'], timeouts)] : []),
  ];
}

/** Says in a sentence each which delays need attention, and where to look next. */
export function listDelayTroubles({ waiting = [], timedOut = [], heldWorkers = [] }: Delays, now: number): string[] {
  return [
    ...heldWorkers.map(({ worker, status, since = '', by, reason, lastError }) =>
      status === 'paused'
        ? `The worker ${worker} was paused by ${by} ${ageOf(since, now)} ago${inBrackets(reason)}: tradewind workers resume ${worker}`
        : `The provider of ${worker} has been down for ${ageOf(since, now)}, and gets only probes${inBrackets(lastError)}.`,
    ),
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

function countOf({ sagas, isLeast }: { sagas: number; isLeast?: true }): string {
  return formatNumber(sagas) + (isLeast ? '+' : '');
}

function inBrackets(text: string | undefined): string {
  return text ? ` (${escapeControls(text)})` : '';
}

function ageOf(time: string, now: number): string {
  return formatAge(Math.max(0, now - Date.parse(time)));
}
