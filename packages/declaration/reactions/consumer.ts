import type { Stoppable } from '@tradewind/chassis/service.ts';
import { correlationKey } from '@tradewind/log/correlation-key.ts';
import { Parking } from '@tradewind/log/parking/parking.ts';
import { startRedriver } from '@tradewind/log/parking/redriver.ts';
import { parkingProblems, parkingRoutes } from '@tradewind/log/parking/routes.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import { traceHandling } from '@tradewind/log/trace-handling.ts';
import { Decoder } from '@tradewind/messages/codec.ts';
import type { EventType } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { pascalCase, topicOf } from '@tradewind/messages/names.ts';
import type { PartContext } from '../part.ts';

/** How many keys of one batch are handled at the same time. */
const WIDTH = 50;

interface EventConsumer {
  group: string;
  events: readonly EventType[];
  /** Leaves out records before they can be parked. */
  wants?(record: LogRecord): boolean;
  handle(envelope: Envelope): Promise<void>;
}

/** Creates a consumer group that hands some events to `handle`, at least once, and parks those on which it fails. */
export function createEventConsumer(context: PartContext, { group, events, wants, handle }: EventConsumer) {
  const { log, lot, runtime } = context;
  const { tracer } = runtime;
  const parking = new Parking({ lot, group, key: correlationKey, ...runtime });
  const decoder = new Decoder(events);
  const topics = [...new Set(events.map(({ service }) => topicOf(service)))];
  const cares = (record: LogRecord) => decoder.find(record.envelope) !== undefined && (wants?.(record) ?? true);
  const plain = ({ envelope }: LogRecord) => handle(envelope);
  const traced = tracer ? traceHandling(plain, { tracer, system: log.features.adapter, group }) : plain;
  return {
    routes: parkingRoutes({ lot, group, operation: pascalCase(group), ...runtime }),
    problems: parkingProblems,
    start: async (): Promise<Stoppable[]> => [
      await log.subscribe({ group, topics }, (batch) => parking.handleBatch(batch, { width: WIDTH, cares }, traced)),
      startRedriver({ parking, ...runtime, handle: traced }),
    ],
  };
}
