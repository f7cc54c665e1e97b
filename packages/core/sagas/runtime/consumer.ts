import type { Stoppable } from '@tradewind/chassis/service.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { TakenAttribute } from '../../commands/engine-events.ts';
import type { PartContext } from '../../parts/part.ts';
import { createEventConsumer } from '../../parts/runtime/event-consumer.ts';
import { eventsReadBy, qualifiedName } from '../needs.ts';
import { sagaSettings } from '../settings.ts';
import { isInUse, startWhenInUse } from './dormancy.ts';
import { findFirstPositions } from './first-positions.ts';
import type { Sagas } from './sagas.ts';

/** Creates the log consumer for one kind of saga, in its own group, so that its faults hold up no other kind. */
export function createConsumer(context: PartContext, sagas: Sagas) {
  const { definition } = sagas;
  const group = qualifiedName(definition);
  const events = eventsReadBy(definition);
  const { routes, problems, mustWait, start } = createEventConsumer(context, {
    group,
    events,
    name: definition.name,
    width: context.use(sagaSettings).WIDTH,
    concerns: (envelope) => sagas.concerns(envelope),
    isUrgent: (envelope: Envelope & TakenAttribute) =>
      sagas.concerns(envelope) && !(envelope.taken && envelope.causationid.startsWith(`${group}:`)),
    wants: ({ envelope }) => !sagas.passOverTaken(envelope),
    // The positions only save reading, so a start does not depend on them.
    findPositions: () => findFirstPositions(definition, context).catch(() => undefined),
    handle: (envelope, record) => sagas.handleEvent(envelope, record),
  });
  const isDormant = definition.dormant && context.use(definition.dormant);
  const startAll = async () => {
    await sagas.beginnings.start(context);
    const running = await start();
    return running.concat(context.sharedCommits?.addSender(group, sagas.toSender(mustWait)) ?? []);
  };
  return {
    routes,
    problems,
    async start(): Promise<Stoppable[]> {
      if (events.length === 0) return [];
      return isDormant
        ? [startWhenInUse({ isInUse: () => isInUse(definition, context), start: startAll, ...context.runtime })]
        : startAll();
    },
  };
}
