import { nameOf } from '@tradewind/messages/contract.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { storedNameOfEvent } from '../../parts/part-added.ts';
import type { PartContext } from '../../parts/part.ts';
import { listStarted, readStarts } from '../../parts/runtime/first-start.ts';
import { abandonPart } from '../../parts/stored-names.ts';
import { isReaction, type ReactionDefinition } from '../reaction.ts';

/**
 * Refuses the first start of a reaction that seems to be a former one under a new name, which a changed command gives it. It
 * would skip the events that the former one has not read, or act again on all that it has.
 * @throws CodedError `declaration-invalid`
 */
export async function checkRename({ name, event }: ReactionDefinition, context: PartContext, group: string) {
  const prefix = group.slice(0, -name.length);
  const started = await listStarted(context, prefix);
  if (started.includes(name)) return;
  const known = [...context.parts.filter(isReaction).map((each) => each.name), ...(context.abandoned ?? [])];
  for (const former of started.filter((each) => !known.includes(each))) {
    const { reads } = (await readStarts(context, prefix + former)).at(-1) ?? {};
    if (reads?.events[0] === storedNameOfEvent(event))
      refuseDeclaration(
        `the reaction ${name} is new, while the reaction ${former} to ${nameOf(event)} is gone: if it is the same, give it { name: '${former}' }, so that it misses and repeats no event; otherwise, ${abandonPart(former)}`,
      );
  }
}
