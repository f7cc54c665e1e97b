import { errorCatalogue } from '@tradewind/messages/errors.ts';
import { canUndoFor, type Handling } from '../handling.ts';
import { hadEffect, type Compensation, type Receipt } from './receipt.ts';

// A release can give a command to another part while sagas are open. This file decides when that part must not go on.

export const moveErrors = errorCatalogue('commands', {
  'command-moved': { title: 'Another part has begun or done this step, before its command was moved', canRetry: false },
});

/** The parts that handle a step's command and its compensation in this release. */
interface Parts {
  ofStep: Handling | undefined;
  ofUndo: Handling | undefined;
}

/**
 * Says why a compensation must wait for a person, if its step may have had an effect in a part that has neither command any
 * more. A receipt that names no part gives no reason.
 */
export function explainUnseenStep(receipt: Receipt, compensation: Compensation, parts: Parts): string | undefined {
  const { by, begun } = receipt;
  const { ofStep, ofUndo } = parts;
  if (!by || !ofStep || !ofUndo || canUndoFor(by, ofStep) || !isLeftToUndo(receipt, compensation)) return undefined;
  // A begun step must be finished before it is undone, and the compensation's part cannot do that.
  if (!begun && canUndoFor(by, ofUndo)) return undefined;
  return `the step was ${begun ? 'begun' : 'done'} by the ${by.part}, and the ${ofUndo.part} never saw it. Undo it by hand and skip this undo, or take the release back`;
}

function isLeftToUndo({ begun, confined, answer, undone }: Receipt, compensation: Compensation): boolean {
  if (confined || undone?.[compensation.id]) return false;
  return begun !== undefined || (answer !== undefined && hadEffect(answer, compensation));
}

/**
 * Returns the receipt to keep with the rejection of such a compensation. A begun step counts as done from then on, so that a
 * resumed compensation is not taken for one that came first.
 */
export function keepAsDone({ begun, ...receipt }: Receipt): Receipt {
  return begun ? { ...receipt, answer: { outcome: 'accepted' } } : receipt;
}

/** @throws CodedError `command-moved` if another part has begun the command, and may have had an effect that this one would repeat */
export function checkNotBegunElsewhere({ by, begun, confined }: Receipt, handling: Handling | undefined): void {
  if (!by || !handling || !begun || confined || canUndoFor(by, handling)) return;
  throw moveErrors.error(
    'command-moved',
    `the ${by.part} has begun this command, and the ${handling.part} cannot know its outcome. End the step by hand, or take the release back`,
  );
}
