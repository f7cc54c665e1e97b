import { ownerOf } from '@tradewind/core/tenants/deletion-events.ts';
import { tasksErrors, type DeadLetter } from '@tradewind/tasks/port.ts';
import type { StoringService } from './site.ts';

const LETTERS = 1_000;

/** Lists a tenant's dead letters in one queue of a service. */
export async function findLetters(
  { tasks, declared }: StoringService,
  queue: string,
  tenant: string,
): Promise<DeadLetter[]> {
  const ifUnknown = (error: unknown) => (tasksErrors.is(error, 'queue-unknown') ? [] : Promise.reject(error));
  for (let limit = LETTERS; ; limit *= 4) {
    const letters = (await tasks?.deadLetters(queue, limit).catch(ifUnknown)) ?? [];
    if (letters.length < limit) return letters.filter(({ envelope }) => ownerOf(envelope, declared.tenants) === tenant);
  }
}
