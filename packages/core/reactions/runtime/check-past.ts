import { storedNameOfEvent } from '../../parts/part-added.ts';
import type { PartContext } from '../../parts/part.ts';
import { readStarts } from '../../parts/runtime/first-start.ts';
import { hasReadTopicOf, readPastEvents } from '../../parts/runtime/past-events.ts';
import type { ReactionDefinition } from '../reaction.ts';

/**
 * Checks a reaction without `from` before its first start with its event.
 * @returns whether it is such a start. The log has no earlier event then, so the reaction must skip none.
 * @throws CodedError `declaration-invalid` if there may be earlier events
 */
export async function checkPast(
  { event, unsaid }: ReactionDefinition,
  context: PartContext,
  group: string,
): Promise<boolean> {
  const isNew = async () => {
    const starts = await readStarts(context, group);
    if (starts.length === 0) return !(await hasReadTopicOf(context.log, group, event));
    return starts.every(({ reads }) => reads !== undefined && reads.events[0] !== storedNameOfEvent(event));
  };
  if (!unsaid || !(await isNew())) return false;
  const { events, isAll } = await readPastEvents(context.log, event);
  // Another process may have started meanwhile, and have seen no event yet.
  if ((events.length > 0 || !isAll) && (await isNew())) throw unsaid;
  return true;
}
