import type { Envelope } from '@tradewind/messages/envelope.ts';
import { causedUntil, earliestTimeOf, KEPT_MS } from '../../parts/event-times.ts';
import type { SagaDefinition } from '../definition.ts';
import type { Place } from '../domain/events.ts';
import type { Origin, SagaInput } from '../domain/inputs.ts';

/** An event, with the time at which the log got it. */
export interface ReadEvent {
  envelope: Envelope;
  at?: number | undefined;
}

/** Whether events can wait for the start of these sagas, so that a stream with events does not prove a start. */
export function mayKeepEarly({ steps, triggers }: SagaDefinition): boolean {
  return [...steps.values()].some(({ kind }) => kind === 'event') || triggers.some(({ type }) => type === 'cancel');
}

export function originOf(event: ReadEvent): Origin {
  return { time: earliestTimeOf(event), place: placeOf(event.envelope) };
}

/** An event that the relay has derived has no version, and counts as a stream of its own. */
function placeOf({ source, subject, streamversion, id }: Envelope): Place {
  return streamversion === undefined
    ? { stream: id, version: 1 }
    : { stream: `${source}/${subject}`, version: streamversion };
}

/**
 * Returns the input that keeps an event for a saga which has not started; undefined if it neither ends a wait nor cancels.
 * @param inputs what the event would be for a running saga.
 */
export function toEarly(definition: SagaDefinition, inputs: SagaInput[], event: ReadEvent): SagaInput | undefined {
  const { envelope } = event;
  const waits = inputs.flatMap((input) => {
    const step = input.type === 'done' ? definition.steps.get(input.step) : undefined;
    return step?.kind === 'event' ? [step] : [];
  });
  const cancel = inputs.find((input) => input.type === 'cancel');
  if (waits.length === 0 && !cancel) return undefined;
  // A provider does not repeat a callback that was acknowledged, so the event of a webhook may always precede the start.
  const mayPrecede =
    envelope.causationid.startsWith('webhook:') ||
    (cancel ? cancelsEarly(definition, envelope) : waits.some(({ early }) => early));
  const beforeStart = {
    ...(mayPrecede
      ? { until: Date.parse(envelope.time) + KEPT_MS }
      : { until: causedUntil(event), place: placeOf(envelope) }),
    ...(cancel && { cancels: { reason: cancel.reason, detail: cancel.detail } }),
  };
  const answer = { type: envelope.type, data: envelope.data };
  return { type: 'early', event: { steps: waits.map(({ name }) => name), answer, beforeStart } };
}

function cancelsEarly({ triggers }: SagaDefinition, { type }: Envelope): boolean {
  return triggers.some(
    (each) => each.type === 'cancel' && each.early && type.startsWith(`${each.event.definition.type}.`),
  );
}
