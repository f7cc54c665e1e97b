import { currentPrincipal } from '@tradewind/chassis/acting.ts';
import { Decoder, toWritten, type WireMessage } from '@tradewind/messages/codec.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { sourceOf } from '@tradewind/messages/names.ts';
import { tenantField } from '@tradewind/messages/tenant.ts';
import type { PartContext } from '../../parts/part.ts';
import type { SagaDefinition } from '../definition.ts';
import type { StartRequest } from '../routes/accept.ts';

/** The prefix `tradewind.engine.` and the subject tell the runtime where the personal fields of the input are. */
const START_REQUESTED = 'tradewind.engine.saga-start-requested.v1';

interface StartData {
  /** The stored name of the saga. */
  saga: string;
  scope: string;
  key: string;
  input: WireMessage;
  /** The request's fingerprint. It is sealed with the input, since that hash would confirm a guess at it. */
  fingerprint?: unknown;
}

/** Returns the name of the queue in which the deferred starts of a service's sagas wait. */
export function startsQueueOf(service: string): string {
  return `${service}.starts`;
}

/** Builds the message of a deferred start, in the name of the current principal and with its personal fields sealed. */
export async function encodeStart(
  { contract, runtime, personal }: PartContext,
  { name, input }: SagaDefinition,
  { id, data, cause, key: { scope, key, fingerprint } }: StartRequest,
): Promise<Envelope> {
  const envelope: Envelope<StartData> = {
    specversion: '1.0',
    id: runtime.random.id(),
    source: sourceOf(contract.service),
    type: START_REQUESTED,
    subject: `${name}-${id}`,
    time: new Date(runtime.clock.now()).toISOString(),
    datacontenttype: 'application/json',
    partitionkey: id,
    ...cause,
    correlationid: id,
    ...currentPrincipal(),
    data: { saga: name, scope, key, input: toWritten(input.definition, data) },
  };
  const { message, note } = (await personal?.sealWithNote(envelope, fingerprint)) ?? {
    message: envelope,
    note: fingerprint,
  };
  return { ...envelope, data: { ...(message.data as StartData), fingerprint: note } };
}

/** Returns the stored name of the saga that a message starts; undefined if it is no deferred start. */
export function sagaOf({ type, data }: Envelope): string | undefined {
  return type === START_REQUESTED ? (data as StartData).saga : undefined;
}

/**
 * Reads a deferred start whose input the work queue has opened.
 * @throws CodedError `message-from-the-future`
 */
export async function decodeStart(
  { personal }: PartContext,
  definition: SagaDefinition,
  { partitionkey: id, causationid, traceparent, tenant, time, data }: Envelope,
): Promise<StartRequest> {
  const { scope, key, input, fingerprint } = data as StartData;
  const opened = personal ? await personal.openNote(fingerprint) : fingerprint;
  return {
    // The fingerprint is gone if a person was erased meanwhile. The saga then starts with their placeholders.
    key: { scope, key, fingerprint: typeof opened === 'string' ? opened : 'erased' },
    id,
    data: new Decoder([definition.input]).decode(input).data,
    cause: { causationid, ...(traceparent !== undefined && { traceparent }), ...tenantField(tenant) },
    origin: { time: Date.parse(time) },
  };
}
