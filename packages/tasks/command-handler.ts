import type { Envelope } from '@tradewind/messages/envelope.ts';
import { CodedError, messageErrors } from '@tradewind/messages/errors.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { messageFields } from '@tradewind/chassis/log-fields.ts';
import { hideInCauses, withoutTexts } from '@tradewind/chassis/private-texts.ts';
import { continueUnder, startMessageSpan } from '@tradewind/chassis/message-spans.ts';
import { noTracer, type Tracer } from '@tradewind/chassis/tracer.ts';
import type { Delivery, DeliveryOutcome } from './port.ts';
import { retryAfterError } from './settlement.ts';

/**
 * Matches outage errors such as `store-unavailable`. They are not the message's fault, and use up none of its attempts.
 */
const OUTAGE_CODE = /-unavailable$|^(store-behind-log|log-behind-store|store-unchecked)$/;

/** An error by which a handler chooses the outcome of its delivery. Without a `cause` nothing has failed, or is logged. */
export class OutcomeError extends Error {
  readonly outcome: DeliveryOutcome;

  constructor(outcome: Exclude<DeliveryOutcome, { type: 'done' }>, options?: ErrorOptions) {
    super(outcome.reason, options);
    this.outcome = outcome;
  }
}

/**
 * Wraps a command handler as a queue handler: it decodes the command, and turns errors into outcomes. A message that no
 * schema knows is dead-lettered at once. All other errors are retried; an outage uses up no attempt.
 * @param decode such as `Decoder.parse`.
 * @param handle gets the envelope with the trace context of its span.
 */
export function commandHandler<Command>(
  decode: (envelope: Envelope) => Command,
  handle: (command: Command, envelope: Envelope) => Promise<void>,
  logger: Logger,
  { tracer = noTracer, system = 'tasks' }: { tracer?: Tracer | undefined; system?: string } = {},
): (delivery: Delivery) => Promise<DeliveryOutcome> {
  return async ({ envelope, queue, attempt }) => {
    const span = startMessageSpan(tracer, envelope, { type: 'process', system, destination: queue });
    try {
      await handle(decode(envelope), continueUnder(span, envelope));
      span.end();
      return { type: 'done' };
    } catch (thrown) {
      if (!(thrown instanceof OutcomeError)) hideInCauses(thrown, envelope.data);
      const outcome = outcomeOfError(thrown);
      if (thrown instanceof OutcomeError && !('cause' in thrown)) return (span.end(), outcome);
      const error = thrown instanceof OutcomeError ? thrown.cause : thrown;
      span.end({ error });
      const expected = error instanceof CodedError && error.canRetry;
      logger[expected ? 'info' : 'warn'](
        {
          err: withoutTexts(error, envelope.data),
          queue,
          attempt,
          message: envelope.id,
          verdict: outcome.type,
          ...messageFields(continueUnder(span, envelope)),
        },
        'task not done',
      );
      return outcome;
    }
  };
}

/** Returns what becomes of a delivery whose handler has thrown this. */
export function outcomeOfError(error: unknown): DeliveryOutcome {
  if (error instanceof OutcomeError) return error.outcome;
  if (!(error instanceof CodedError)) return retryAfterError(error);
  const reason = `${error.code}: ${error.message}`;
  if (error.code in messageErrors.kinds) return { type: 'dead', reason };
  return { type: 'retry', reason, uncounted: error.canRetry && OUTAGE_CODE.test(error.code) };
}
