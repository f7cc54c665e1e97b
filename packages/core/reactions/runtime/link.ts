import type { BacklogAttributes } from '../../commands/engine-events.ts';

/** A reaction's command, with the position and the time of its event. */
export interface SentCommand {
  id: string;
  position: number;
  time: string;
}

export type Link = Pick<BacklogAttributes, 'follows' | 'followsat'>;

/** The last command that a reaction has sent for a stream, with the link that it had. */
export interface LastSent extends SentCommand {
  link: Link;
}

/**
 * Decides which command another one follows. The predecessor of an event that is read again may be forgotten. Its command is then
 * a copy, which follows its own original.
 */
export function linkAfter(last: LastSent | undefined, next: SentCommand): Link {
  if (!last) return {};
  if (last.id === next.id) return last.link;
  const { id, time } = next.position < last.position ? next : last;
  return { follows: id, followsat: time };
}
