import { storeErrors } from '@tradewind/event-store/port.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import type { SagaKind } from './kind.ts';

/**
 * Repairs one saga. A conflict is ignored: the saga's service has advanced it meanwhile. An error in the saga's data or
 * declaration is reported as a loss, and does not stop the repair of other sagas.
 */
export async function attempt<T>(kind: SagaKind, id: string, repair: () => Promise<T>): Promise<T | undefined> {
  try {
    return await repair();
  } catch (error) {
    if (storeErrors.is(error, 'stream-conflict')) return undefined;
    if (error instanceof CodedError && error.canRetry) throw error;
    kind.parts.context.runtime.logger.warn({ err: error, saga: kind.streamOf(id) }, 'a saga cannot be repaired');
    kind.lost(
      id,
      'not-undone',
      `The saga cannot be repaired: ${error instanceof CodedError ? error.code : 'its code threw'}.`,
    );
    return undefined;
  }
}
