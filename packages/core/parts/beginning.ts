import { declarationErrors, refuseDeclaration } from '@tradewind/messages/declaration-error.ts';

/** Where a reaction, or a `startOn` of a saga, begins to read the log. */
export interface Beginning {
  /**
   * With `beginning`, it also acts on the events from before its first start. With `now`, it skips them. The first start is
   * refused if there are such events and this is not given.
   */
  from?: 'now' | 'beginning';
  /** Without `from`: the refusal that is due if there are earlier events. Its stack has the user's line. */
  unsaid?: Error;
}

/** @throws CodedError `declaration-invalid` */
export function toBeginning(subject: string, from: Beginning['from']): Beginning {
  if (from === 'now' || from === 'beginning') return { from };
  if (from !== undefined) refuseDeclaration(`from of ${subject} must be 'now' or 'beginning'`);
  const fault = `${subject} is new, and the log may have earlier events for it: give it { from: 'now' } to skip them, or { from: 'beginning' } to act on each`;
  return { unsaid: declarationErrors.error('declaration-invalid', fault) };
}
