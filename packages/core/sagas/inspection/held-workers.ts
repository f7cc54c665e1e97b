import { kebabCase } from '@tradewind/messages/names.ts';
import { describePrincipal } from '@tradewind/messages/principal.ts';
import type { WorkerReport } from '../../workers/runtime/schemas.ts';
import type { SagaList, Wait } from './schemas.ts';

// A worker is held while it is paused, or while its provider is down or has asked it to wait. A browser can import this file.

/** Returns the name of a command's worker, such as `shop.send-mail` for `shop.SendMail`. */
export function toWorkerName(command: string): string {
  return command.split('.').map(kebabCase).join('.');
}

/** Returns the held worker whose answer is waited for, if there is one. */
export function findHeld<Worker extends WorkerReport>(
  wait: Pick<Wait, 'for' | 'message'>,
  workers: Worker[],
): Worker | undefined {
  const name = wait.for === 'answer' && toWorkerName(wait.message ?? '');
  return workers.find(({ worker, status }) => worker === name && status !== 'running');
}

/** Whether the sagas that have had no answer for long only wait for workers that are held, and so need no operator. */
export function waitForHeldWorkers(
  { needOperator = 0, waiting = [], counts }: SagaList,
  workers: WorkerReport[],
): boolean {
  const atHeld = waiting.filter((each) => findHeld(each, workers));
  return counts['compensation-failed'] === 0 && needOperator <= atHeld.reduce((sum, { sagas }) => sum + sagas, 0);
}

/** Counts the sagas of a kind that need an operator. */
export function countInNeed(list: SagaList, workers: WorkerReport[]): number {
  return waitForHeldWorkers(list, workers) ? 0 : (list.needOperator ?? 0);
}

/**
 * Says why a worker is held, without a full stop.
 * @param age how long it has been held, in words
 */
export function describeHeld({ worker, status, by = '', reason, until, lastError }: WorkerReport, age: string): string {
  const inBrackets = (text: string | undefined) => (text ? ` (${text})` : '');
  if (status === 'paused')
    return `The worker ${worker} was paused by ${describePrincipal(by)} ${age} ago${inBrackets(reason)}`;
  if (status === 'held') return `The provider of ${worker} has asked for no calls until ${until}`;
  return `The provider of ${worker} has been down for ${age}, and gets only probes${inBrackets(lastError)}`;
}
