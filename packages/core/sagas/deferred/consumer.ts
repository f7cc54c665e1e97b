import { Problem } from '@tradewind/chassis/http/problem.ts';
import { Refusal } from '@tradewind/messages/decider.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import type { Delivery, DeliveryOutcome } from '@tradewind/tasks/port.ts';
import type { Part } from '../../parts/part.ts';
import { sagaErrors } from '../errors.ts';
import { startOnce } from '../routes/accept.ts';
import type { Saga } from '../saga.ts';
import { decodeStart, sagaOf, startsQueueOf } from './message.ts';

const PREFETCH = 32;

/** Creates the part that starts these sagas from the queue of deferred starts, each once for its idempotency key. */
export function startsConsumer(sagas: readonly Saga[]): Part<undefined, never> {
  return {
    kind: 'saga-starts',
    uses: sagas,
    create(context) {
      const queue = startsQueueOf(context.contract.service);
      const known = new Map(
        sagas.map((saga) => [saga.storedAs, { saga, start: startOnce(context, context.use(saga)) }]),
      );
      const handle = async ({ envelope }: Delivery): Promise<DeliveryOutcome> => {
        const name = sagaOf(envelope);
        if (name === undefined) return { type: 'dead', reason: `${envelope.type} does not start a saga` };
        const found = known.get(name);
        if (!found) throw sagaErrors.error('saga-not-deployed', `this process has no saga ${name}`);
        await found.start(await decodeStart(context, found.saga.definition, envelope));
        return { type: 'done' };
      };
      return {
        async start() {
          await context.tasks.declare({ exchanges: [], queues: [{ name: queue }], bindings: [] });
          return [await context.tasks.consume(queue, { prefetch: PREFETCH }, (each) => handle(each).catch(settle))];
        },
      };
    },
  };
}

/**
 * Settles a start that failed. Its transaction has committed, so a refusal must be seen by a person, and an outage or a
 * rolling deployment must not use up its attempts.
 */
function settle(error: unknown): DeliveryOutcome {
  if (error instanceof Problem || error instanceof Refusal)
    return { type: 'dead', reason: `${error.code}: ${error.message}` };
  if (error instanceof CodedError && (error.canRetry || error.code === 'message-from-the-future'))
    return { type: 'retry', reason: error.message, uncounted: true };
  throw error;
}
