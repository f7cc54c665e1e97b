import type { Stoppable } from '@tradewind/chassis/service.ts';
import type { PartContext } from '@tradewind/declaration/part.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { correlationKey } from '@tradewind/log/correlation-key.ts';
import { Parking } from '@tradewind/log/parking/parking.ts';
import { startRedriver } from '@tradewind/log/parking/redriver.ts';
import { parkingProblems, parkingRoutes } from '@tradewind/log/parking/routes.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import { traceHandling } from '@tradewind/log/trace-handling.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { pascalCase, topicOf } from '@tradewind/messages/names.ts';
import { eventsReadBy, qualifiedName } from '../needs.ts';
import { startWhenInUse } from './dormancy.ts';
import type { Sagas } from './sagas.ts';
import { sagaSettings } from './settings.ts';

/**
 * Creates the log consumer for one kind of saga, in its own group, so that its faults hold up no other kind. The
 * messages of a saga are handled in order. One that cannot be handled is parked, with the later ones of its saga.
 */
export function createConsumer(context: PartContext, sagas: Sagas) {
  const { log, lot, store, runtime } = context;
  const { WIDTH: width } = context.use(sagaSettings);
  const { definition } = sagas;
  const group = qualifiedName(definition);
  const parking = new Parking({ lot, group, key: correlationKey, ...runtime });
  const topics = [...new Set(eventsReadBy(definition).map(({ service }) => topicOf(service)))];
  const cares = ({ envelope }: LogRecord) => sagas.concerns(envelope);
  const handleRecord = ({ envelope }: LogRecord) => sagas.handleEvent(envelope);
  const { tracer } = runtime;
  const handle = tracer ? traceHandling(handleRecord, { tracer, system: log.features.adapter, group }) : handleRecord;
  const mustWait = (envelope: Envelope) =>
    !parking.canHandleAll([{ topic: '', partition: 0, offset: -1, key: envelope.partitionkey, envelope, at: 0 }]);
  const read = async (): Promise<Stoppable[]> => {
    const reading = await log.subscribe({ group, topics }, (batch) =>
      parking.handleBatch(batch, { width, cares }, handle),
    );
    return [reading, startRedriver({ parking, ...runtime, handle })];
  };
  const isInUse = async () =>
    (await store.listStreams(`${definition.name}-`, '', 1)).length > 0 || (await log.lag(group)).length > 0;
  const isDormant = definition.dormant && context.use(definition.dormant);
  return {
    routes: parkingRoutes({ lot, group, operation: pascalCase(definition.name), ...runtime }),
    problems: parkingProblems,
    aroundAppend: (append: EventStore['append']) => sagas.startingWith(append, mustWait),
    async start(): Promise<Stoppable[]> {
      if (topics.length === 0) return [];
      return isDormant ? [startWhenInUse({ isInUse, start: read, ...runtime })] : read();
    },
  };
}
