import type { SagaList } from './schemas.ts';

/** An answer that takes this long is worth a person's notice. */
const DELAYED_FROM_MS = 30_000;
/** A command's timeout counts as news for this long. */
const RECENT_MS = 3_600_000;

type Waiting = NonNullable<SagaList['waiting']>[number];
type TimedOut = NonNullable<SagaList['timedOut']>[number];

/** Says what the sagas at one step wait for. A browser can import this file. */
export function describeAwaited({ for: what, message }: Waiting): string {
  const others = {
    time: 'a time',
    child: 'a child',
    parent: 'their parent',
    operator: 'an operator',
    unknown: 'a step of another release',
  };
  if (what === 'answer') return `the answer to ${message}`;
  return what === 'event' ? `the event ${message}` : others[what];
}

/** Whether a service has kept sagas waiting for long. */
export function isDelayed({ for: what, since }: Waiting, now: number): boolean {
  return what === 'answer' && now - Date.parse(since) >= DELAYED_FROM_MS;
}

/** Whether a service that did not answer has cancelled sagas lately. */
export function isAlarming({ for: what, lastAt }: TimedOut, now: number): boolean {
  return what === 'answer' && now - Date.parse(lastAt) < RECENT_MS;
}
