import { mapInBatches } from '@tradewind/chassis/map-in-batches.ts';
import { storeErrors } from '@tradewind/event-store/port.ts';
import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { wireType } from '@tradewind/messages/codec.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { isStorableText } from '@tradewind/messages/storable-text.ts';
import { EventWriter } from '../../parts/own-events.ts';
import type { PartContext } from '../../parts/part.ts';
import type { Implied } from '../../parts/recovery.ts';
import { CommandAnswered } from '../engine-events.ts';
import { lineageOf } from '../handler.ts';
import { receiptLevels } from '../runtime/receipt-store.ts';
import { recordAnswer, type Receipt } from '../runtime/receipt.ts';
import { isSentOnce } from '../runtime/senders.ts';

type Context = Pick<PartContext, 'contract' | 'runtime' | 'store'>;

const GIVEN_UP = { outcome: 'rejected', detail: 'an operator has archived its dead letter' } as const;
const AT_ONCE = 50;

/**
 * Answers commands that an operator has archived and that no saga waits for, so that each later copy counts as a repeat.
 * A saga sends its command again on purpose, so that one is never given up. The answer is an event, so a recovery brings the decision back.
 */
export async function giveUp(context: Context, commands: Envelope[]): Promise<void> {
  const unawaited = commands.filter(
    ({ id, correlationid }) =>
      isSentOnce(id) && [id, correlationid].every((text) => typeof text === 'string' && isStorableText(text)),
  );
  await mapInBatches(unawaited, AT_ONCE, (command) =>
    retryOnConflict(context.runtime, () => answer(context, command)).catch((error: unknown) => {
      // A dead letter may be any message at all, and must still be archived.
      if (!storeErrors.is(error, 'event-invalid')) throw error;
    }),
  );
}

async function answer(context: Context, command: Envelope): Promise<void> {
  const { id, correlationid } = command;
  const { revision, data: receipt } = await receiptLevels.read(context.store, id);
  if (receipt.answer) return;
  const event = new EventWriter(context, correlationid, lineageOf(command)).message(CommandAnswered, GIVEN_UP);
  await context.store.append([{ stream: `answers:${correlationid}`, expected: 'any', events: [event] }], {
    levels: [receiptLevels.toChange(revision, withdraw(receipt), id)],
  });
}

/** For an event that a recovery copies back from the log, returns the receipt of the command that it has given up. */
export function impliedByGivingUp({ type, data, causationid }: Envelope): Implied {
  if (type !== wireType(CommandAnswered.definition) || asRecord(data)['detail'] !== GIVEN_UP.detail) return {};
  return { levels: [{ name: receiptLevels.nameOf(causationid), data: (before) => withdraw(before ?? {}) }] };
}

function withdraw(receipt: Receipt): Receipt {
  return recordAnswer(receipt, { ...GIVEN_UP, withdrawn: true });
}
