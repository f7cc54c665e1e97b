import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import type { Stoppable } from '@tradewind/chassis/service.ts';
import type { Tracer } from '@tradewind/chassis/tracer.ts';
import { events } from '@tradewind/contracts/catalogue.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { decodeEvent, decodeEventName, validateEvent } from '@tradewind/contracts/codec.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import type { Parking } from '@tradewind/log/parking/parking.ts';
import { startRedriver } from '@tradewind/log/parking/redriver.ts';
import type { Log, LogRecord } from '@tradewind/log/port.ts';
import { traceHandling } from '@tradewind/log/trace-handling.ts';
import { toSagaInput, sagaInputEvents } from '../domain/saga-input.ts';
import type { Sagas } from '../sagas.ts';

/** Consumer group of the sagas, and consumer in their inbox. */
export const SAGA_GROUP = 'orders.saga';

/** The events that take a saga forward. */
export const sagaInputs = Object.values(events).filter(({ type }) => sagaInputEvents.has(type));
const sagaTopics = [...new Set(sagaInputs.map(({ service }) => topicOf(service)))];

interface Parts {
  log: Log;
  parking: Parking;
  sagas: Pick<Sagas, 'handleEvent'>;
  width: number;
  clock: Clock;
  random: Random;
  logger: Logger;
  tracer?: Tracer | undefined;
}

/**
 * Reads the log for the sagas: the messages of an order one after another, `width` orders at the same time. A message
 * that cannot be handled is parked, with the later ones of its order.
 */
export async function startSagaConsumer({
  log,
  parking,
  sagas,
  width,
  clock,
  random,
  logger,
  tracer,
}: Parts): Promise<Stoppable[]> {
  const handleRecord = ({ envelope }: LogRecord) => handleEnvelope(envelope, sagas);
  const handle = tracer
    ? traceHandling(handleRecord, { tracer, system: log.features.adapter, group: SAGA_GROUP })
    : handleRecord;
  const subscription = { group: SAGA_GROUP, topics: sagaTopics };
  const reading = await log.subscribe(subscription, (batch) =>
    parking.handleBatch(batch, { width, cares: concernsSaga }, handle),
  );
  return [reading, startRedriver({ parking, clock, random, logger, handle })];
}

/** Decides by the type alone, of any version, so that other events cost neither decoding nor a transaction. */
function concernsSaga({ envelope }: LogRecord): boolean {
  const name = decodeEventName(envelope);
  return name !== undefined && sagaInputEvents.has(name);
}

async function handleEnvelope(envelope: Envelope, sagas: Parts['sagas']): Promise<void> {
  const decoded = decodeSagaInput(envelope);
  if (!decoded) return;
  const { id, traceparent } = envelope;
  const cause = { causationid: id, ...(traceparent !== undefined && { traceparent }) };
  await sagas.handleEvent(decoded.orderId, decoded.input, cause, { consumer: SAGA_GROUP, messageId: id });
}

/**
 * Validates an event only if something is wrong with it: those from a store are valid.
 * @throws CodedError `message-invalid`, and as `decodeEvent`
 */
function decodeSagaInput(envelope: Envelope): ReturnType<typeof toSagaInput> {
  try {
    const decoded = toSagaInput(decodeEvent(envelope));
    if (decoded && decoded.orderId !== envelope.correlationid) validateEvent(envelope);
    return decoded;
  } catch (error) {
    if (!(error instanceof CodedError)) validateEvent(envelope);
    throw error;
  }
}
