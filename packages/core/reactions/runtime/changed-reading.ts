import type { Reading } from '../../parts/part-added.ts';
import { ALWAYS, type FirstStart, type Since } from '../../parts/runtime/first-start.ts';

/**
 * Returns the start before which a reaction with `from: 'now'` leaves events out: its first start with the event that it
 * has now. A reaction that ran without noting its first start had `from: 'beginning'`, so it leaves out nothing.
 */
export function sinceOf({ starts }: Pick<FirstStart, 'starts'>, { events: [event] }: Reading): Since {
  const noted = starts.filter(({ reads }) => reads !== undefined);
  const withEvent = noted.find(({ reads }) => reads?.events[0] === event);
  const first = withEvent === noted[0] ? starts[0] : withEvent;
  return !first || first.ranBefore || first.skipsNothing ? ALWAYS : first;
}

/** Says what a reaction's position in the log keeps it from doing, although its declaration asks for it. */
export function findOverruled(name: string, found: FirstStart, declared: Reading): string | undefined {
  const subject = `the reaction ${name}`;
  const anew = 'With another name it acts on all events, including the events that it has already handled';
  if (declared.from === 'now') return findOverruledNow(subject, found, declared);
  // Only a reaction with `from: 'now'` has noted a start without what it reads.
  if (found.starts.some(({ reads, skipsNothing }) => reads?.from !== 'beginning' && !skipsNothing))
    return `${subject} has from: 'beginning', but has run with 'now', so it stays past the events that it left out. ${anew}`;
  const other = found.starts.find(({ reads }) => reads?.events[0] !== declared.events[0])?.reads?.events[0];
  return (
    other &&
    `${subject} has from: 'beginning', but has run for ${other}, so it may be past some ${declared.events[0]}. ${anew}`
  );
}

function findOverruledNow(subject: string, { former }: FirstStart, { events: [event] }: Reading): string | undefined {
  if (former && former.events[0] !== event)
    return `${subject} is now for ${event}, and goes on from its position in the log: a ${former.events[0]} that it has not read yet is left out. To handle both, give each reaction its own name`;
  if (former?.from !== 'beginning') return undefined;
  return `${subject} has from: 'now', but has run with 'beginning', so it goes on from its position in the log. With another name it starts now`;
}
