import { ownerOf } from '@tradewind/core/tenants/deletion-events.ts';
import { tasksErrors, type DeadLetter } from '@tradewind/tasks/port.ts';
import type { StoringService } from './site.ts';

/** Lists a tenant's dead letters in one queue of a service. */
export async function findLetters(
  { tasks, declared }: StoringService,
  queue: string,
  tenant: string,
  keep = (letter: DeadLetter) => letter,
): Promise<DeadLetter[]> {
  const ifUnknown = (error: unknown) => (tasksErrors.is(error, 'queue-unknown') ? [] : Promise.reject(error));
  const sift = (letter: DeadLetter) => (ownerOf(letter.envelope, declared.tenants) === tenant ? keep(letter) : 'skip');
  return (await tasks?.deadLetters(queue, Infinity, sift).catch(ifUnknown)) ?? [];
}
