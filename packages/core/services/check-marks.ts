import { nameOf, type Contract } from '@tradewind/messages/contract.ts';
import type { Needs } from '../parts/part.ts';
import { checkMarksAgree } from '../privacy/unmarked-copies.ts';

/**
 * Checks that a personal field keeps its mark from a service's commands to its events, and between a saga's input and commands.
 * @throws CodedError `declaration-invalid`
 */
export function checkMarks({ commands, events }: Contract, ofParts: Needs[]): void {
  checkMarksAgree(Object.values(commands), Object.values(events));
  for (const { streams, input, sends = [] } of ofParts) {
    if (!input) continue;
    const labelOf = (message: Parameters<typeof nameOf>[0]) =>
      message === input ? `the input of the saga ${streams}` : nameOf(message);
    checkMarksAgree([input], sends, labelOf);
    checkMarksAgree(sends, [input], labelOf);
  }
}
