import type { SagaOutline, TimeLimit } from '../parts/outline-types.ts';

/** The default of the setting `STEP_TIMEOUT_MS`. */
export const DEFAULT_STEP_TIMEOUT_MS = 10_000;

/** How long commands and answers may stand still before a new saga gives up. A browser can import this file. */
export interface OutlastedOutage {
  service: string;
  saga: string;
  /** Null if no step gives up after a declared time. */
  outlastsMs: number | null;
  /** The step that gives up first, with the timeout that it has under the service's settings. */
  limit?: TimeLimit & { timeoutMs: number };
  /** The waits with a deadline. An event that comes just before its deadline is made late by any outage. */
  deadlines: TimeLimit[];
}

/** Finds the step of a saga that gives up first while the log, the work queue or a service is away. */
export function findOutlastedOutage(
  { service, name: saga, limits }: SagaOutline,
  stepTimeoutMs = DEFAULT_STEP_TIMEOUT_MS,
): OutlastedOutage {
  const timed = limits.flatMap((each) => {
    const timeoutMs = each.timeoutMs ?? (each.attempts === undefined ? undefined : stepTimeoutMs);
    return timeoutMs === undefined ? [] : [{ ...each, timeoutMs }];
  });
  const totalOf = ({ attempts = 1, timeoutMs }: (typeof timed)[number]) => attempts * timeoutMs;
  const [limit] = timed.sort((one, other) => totalOf(one) - totalOf(other));
  const deadlines = limits.filter(({ attempts }) => attempts === undefined);
  return { service, saga, outlastsMs: limit ? totalOf(limit) : null, ...(limit && { limit }), deadlines };
}

/** Says in sentences how long an outage a saga outlasts, and what happens then. The first sentence lacks its subject. */
export function describeOutage(
  { outlastsMs, limit, deadlines }: OutlastedOutage,
  formatTime: (ms: number) => string,
): string[] {
  const caveats = deadlines.map(
    (each) =>
      `A short outage at the deadline of ${stepOf(each)} can make its event late, and then ${consequenceOf(each)}.`,
  );
  if (!limit) return [`outlasts any outage${deadlines.length > 0 ? ' that ends before a deadline' : ''}.`, ...caveats];
  const { attempts, timeoutMs } = limit;
  const spent =
    attempts === undefined
      ? 'has reached its deadline'
      : `has had ${attempts === 1 ? 'its one attempt' : `${attempts} attempts`} of ${formatTime(timeoutMs)}`;
  return [
    `outlasts an outage of ${formatTime(outlastsMs ?? 0)}.`,
    `Then ${stepOf(limit)} ${spent}, and ${consequenceOf(limit)}.`,
    ...caveats,
  ];
}

function stepOf({ step, child }: TimeLimit): string {
  return child === undefined ? step : `${step} of the child ${child}`;
}

function consequenceOf({ outcome }: TimeLimit): string {
  return {
    cancelled: 'the saga is cancelled',
    'child-cancelled': 'the saga goes on with a cancelled child',
    'goes-on': 'the saga goes on without the event',
  }[outcome];
}
