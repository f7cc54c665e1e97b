import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { SagaDefinition } from '../definition.ts';
import { EARLY_KEPT_MS } from '../domain/early-events.ts';
import type { SagaInput } from '../domain/transition.ts';

/** Whether events can wait for the start of these sagas, so that a stream with events does not prove a start. */
export function mayKeepEarly({ steps, triggers }: SagaDefinition): boolean {
  return [...steps.values()].some(({ kind }) => kind === 'event') || triggers.some(({ type }) => type === 'cancel');
}

/**
 * Returns the input that keeps an event for a saga which has not started; undefined if the event does not count then. A provider
 * does not repeat a callback that was acknowledged, so the event of a webhook always counts.
 * @param inputs what the event would be for a running saga.
 */
export function toEarly(
  { steps, triggers }: SagaDefinition,
  inputs: SagaInput[],
  envelope: Envelope,
): SagaInput | undefined {
  const { type, data, time, causationid } = envelope;
  const isCallback = causationid.startsWith('webhook:');
  const waits = inputs.flatMap((input) => {
    const step = input.type === 'done' ? steps.get(input.step) : undefined;
    return step?.kind === 'event' && (isCallback || step.early) ? [step.name] : [];
  });
  const cancel = inputs.find((input) => input.type === 'cancel');
  const isEarlyCancel = triggers.some(
    (each) => each.type === 'cancel' && (isCallback || each.early) && type.startsWith(`${each.event.definition.type}.`),
  );
  const cancels = cancel && isEarlyCancel && { cancels: { reason: cancel.reason, detail: cancel.detail } };
  if (waits.length === 0 && !cancels) return undefined;
  const beforeStart = { until: Date.parse(time) + EARLY_KEPT_MS, ...cancels };
  return { type: 'early', event: { steps: waits, answer: { type, data }, beforeStart } };
}
