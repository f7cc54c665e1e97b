import { messageFields } from '@tradewind/chassis/log-fields.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { SagaDefinition } from '../definition.ts';
import { findStep } from '../find-step.ts';
import type { Addressed } from './inputs.ts';

/** Warns of an answer that its step does not list. That is a mistake in the code, whether or not it fails the step. */
export function warnIfUnclear(
  logger: Logger,
  { title, steps }: SagaDefinition,
  addressed: Addressed,
  answer: Envelope,
): void {
  if (!('input' in addressed) || addressed.input.type !== 'rejected' || !addressed.input.unclear) return;
  const step = findStep(steps, addressed.input.step);
  if (step?.kind !== 'command') return;
  const err = new Error(addressed.input.detail, { cause: step.declaredAt });
  logger.warn(
    { err, ...messageFields(answer) },
    `the step ${step.name} of the saga ${title} has got an answer that it does not list`,
  );
}
