import { startsQueueOf } from '@tradewind/core/sagas/deferred/message.ts';
import { outlineOf } from '@tradewind/tasks/sift.ts';
import type { AuditContext, AuditRun } from '../audit.ts';
import { MAX_ACKNOWLEDGED } from '../breaches.ts';

/**
 * Checks that each start which an application has committed becomes a saga. It reads the queues at once, so call it
 * before the stores are read. While those queues are empty, it reports nothing.
 */
export async function deferredStartsAreMade(context: AuditContext): Promise<AuditRun> {
  const { system, tasks } = context;
  // Only the work queue on PostgreSQL can share a transaction with an application.
  const depths = tasks.features?.adapter === 'postgres' ? await tasks.depths() : [];
  const own = depths.filter(({ queue }) => system.services.some(({ name }) => queue === startsQueueOf(name)));
  const inFlight = own.reduce(
    (sum, each) => sum + Number(each.ready) + Number(each.unsettled) + Number(each.retrying),
    0,
  );
  const breaches = context.breaches();
  for (const { queue } of own.filter(({ dead }) => dead))
    for (const { envelope, reason } of await tasks.deadLetters(queue, MAX_ACKNOWLEDGED, outlineOf))
      breaches.add(envelope.subject, `its start is a dead letter of ${queue}: ${reason}`, envelope.id);
  const judged = inFlight + breaches.count;
  const says = "each start that an application's transaction has committed becomes a saga";
  return {
    findings: () =>
      judged === 0
        ? []
        : [{ name: 'committed-starts-are-made', says, kind: 'always', judged, of: 'starts', inFlight, breaches }],
  };
}
