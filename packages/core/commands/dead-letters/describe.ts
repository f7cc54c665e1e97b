import type { UndoAttributes } from '../engine-events.ts';
import type { CommandReport } from '../report.ts';

/** The reasons why a command is superseded, in words. A browser can import this file. */
export const SUPERSEDED: Record<NonNullable<CommandReport['superseded']>, string> = {
  answered: 'another copy of the command was answered',
  withdrawn: 'an operator has ended its step by hand, or its saga was cancelled',
  undone: 'its step was undone before it ran',
};

/** Says what has become of a dead letter's step; undefined if the dead letter may still be needed. */
export function describeReport({ superseded, saga }: CommandReport): string | undefined {
  if (superseded) return `superseded: ${SUPERSEDED[superseded]}`;
  return saga?.hasEnded ? 'its saga has ended without it, and a redrive would still run it' : undefined;
}

/** Returns the root of the routes of the service that owns a queue. */
export function deadLettersPath(queue: string): string {
  return `/dead-letters/${encodeURIComponent(queue.replace(/\..*/s, ''))}`;
}

/** Returns the path of the report on a command in a queue. */
export function reportPath(queue: string, { id, undoes }: { id: string } & UndoAttributes): string {
  const query = new URLSearchParams({ id, ...(undoes !== undefined && { undoes }) });
  return `${deadLettersPath(queue)}/command?${query.toString()}`;
}
