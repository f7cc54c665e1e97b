import { mapInBatches } from '@tradewind/chassis/map-in-batches.ts';
import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import { isStorableText } from '@tradewind/messages/storable-text.ts';
import type { DeadLetter } from '@tradewind/tasks/port.ts';
import type { PartContext } from '../../parts/part.ts';
import type { UndoAttributes } from '../engine-events.ts';
import { SET_ASIDE } from '../runtime/deaths.ts';
import { receiptLevels } from '../runtime/receipt-store.ts';

const AT_ONCE = 50;

/**
 * Takes archived dead letters off the receipts of commands that are set aside. Their deaths stay, so the next copy of such a
 * command becomes its dead letter without a call, and can be redriven.
 */
export async function forgetSetAside(
  { store, runtime }: Pick<PartContext, 'store' | 'runtime'>,
  letters: DeadLetter[],
): Promise<void> {
  const ids = letters
    .filter(({ reason }) => reason.startsWith(SET_ASIDE))
    .flatMap(({ envelope }) => [envelope.id, (envelope as UndoAttributes).undoes])
    .filter((id): id is string => typeof id === 'string' && isStorableText(id));
  await mapInBatches(ids, AT_ONCE, (id) =>
    retryOnConflict(runtime, async () => {
      const { revision, data: receipt } = await receiptLevels.read(store, id);
      if (!receipt.deaths?.setAside) return;
      await receiptLevels.write(
        store,
        revision,
        { ...receipt, deaths: { ...receipt.deaths, setAside: undefined } },
        id,
      );
    }),
  );
}
