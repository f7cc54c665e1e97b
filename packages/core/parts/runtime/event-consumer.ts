import type { Stoppable } from '@tradewind/chassis/service.ts';
import { correlationKey } from '@tradewind/log/correlation-key.ts';
import { Parking } from '@tradewind/log/parking/parking.ts';
import { startRedriver } from '@tradewind/log/parking/redriver.ts';
import { parkingProblems, parkingRoutes } from '@tradewind/log/parking/routes.ts';
import type { LogRecord, SubscribeOptions } from '@tradewind/log/port.ts';
import { traceHandling } from '@tradewind/log/trace-handling.ts';
import { Decoder } from '@tradewind/messages/codec.ts';
import type { EventType } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { pascalCase, topicsOfEvents } from '@tradewind/messages/names.ts';
import type { PartContext } from '../part.ts';

interface EventConsumer {
  group: string;
  events: readonly EventType[];
  /** Part of the operation ids of the parking routes. Default: the group. */
  name?: string;
  /** How many keys of one batch are handled at the same time. Default 50. */
  width?: number;
  /** Whether an event is for `handle`, judged by its type. Default: if it is one of `events`. */
  concerns?(envelope: Envelope): boolean;
  /** See `SubscribeOptions.isUrgent`. */
  isUrgent?: SubscribeOptions['isUrgent'];
  /** Called at the start, for positions that override those of the group. */
  findPositions?(): Promise<SubscribeOptions['loadPosition']>;
  /** Returns the key whose records keep their order. Default: the correlation id. */
  keyOf?(record: LogRecord): string;
  /** Leaves out records before they can be parked. */
  wants?(record: LogRecord): boolean;
  /** @param batch is the same for all records that are handled together */
  handle(envelope: Envelope, record: LogRecord, batch: object): Promise<void>;
  /** Completes what `handle` has collected for a batch. If it fails, the whole batch comes again. */
  finish?(batch: object): Promise<void>;
}

/**
 * Creates a consumer group that hands some events to `handle`, at least once, and in order for each key. An event on which
 * `handle` fails is parked, with the later ones of its key.
 */
export function createEventConsumer(context: PartContext, consumer: EventConsumer) {
  const { group, events, name = group, width = 50, concerns = isOneOf(events), isUrgent, wants } = consumer;
  const { handle, finish, keyOf = correlationKey } = consumer;
  const { log, lot, runtime } = context;
  const { tracer } = runtime;
  const parking = new Parking({ lot, group, key: keyOf, events, ...runtime });
  const topics = topicsOfEvents(events);
  const cares = (record: LogRecord) => concerns(record.envelope) && (wants?.(record) ?? true);
  const handlerOf = (batch: object) => {
    const plain = (record: LogRecord) => handle(record.envelope, record, batch);
    return tracer ? traceHandling(plain, { tracer, system: log.features.adapter, group }) : plain;
  };
  const handleBatch = (batch: LogRecord[]) =>
    parking.handleBatch(batch, { width, cares, finish: finish && (() => finish(batch)) }, handlerOf(batch));
  const redrive = async (record: LogRecord) => (await handlerOf(record)(record), finish?.(record));
  return {
    routes: parkingRoutes({ lot, group, operation: pascalCase(name), ...runtime }),
    problems: parkingProblems,
    /** Whether an event would have to wait behind a parked one. */
    mustWait: (envelope: Envelope) =>
      !parking.canHandleAll([{ topic: '', partition: 0, offset: -1, key: envelope.partitionkey, envelope, at: 0 }]),
    async start(): Promise<Stoppable[]> {
      await parking.join();
      if (context.retention) await warnIfOvertaken(context, group, topics);
      const loadPosition = await consumer.findPositions?.();
      const reading = await log.subscribe(
        { group, topics, isUrgent, ...(loadPosition && { loadPosition }) },
        handleBatch,
      );
      return [reading, startRedriver({ parking, ...runtime, handle: redrive })];
    },
  };
}

/** The group of a part that is not declared holds nothing back, so a part that comes back may have missed events. */
async function warnIfOvertaken({ log, runtime }: PartContext, group: string, topics: string[]): Promise<void> {
  for (const topic of topics) {
    const cut = (await log.ends(topic)).filter(({ first }) => first > 0);
    const read =
      cut.length > 0 ? (await log.lag(group)).filter((each) => each.topic === topic && each.committed > 0) : [];
    if (cut.some(({ partition, first }) => read.some((each) => each.partition === partition && each.committed < first)))
      runtime.logger.warn(
        { code: 'declaration-doubtful', group },
        `${group} has missed events of ${topic}, which expired while it was not declared: what they would have begun or ended stays as it was`,
      );
  }
}

function isOneOf(events: readonly EventType[]): (envelope: Envelope) => boolean {
  const decoder = new Decoder(events);
  return (envelope) => decoder.find(envelope) !== undefined;
}
