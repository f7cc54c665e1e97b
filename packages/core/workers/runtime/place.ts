import type { CommandType, DataOf } from '@tradewind/messages/contract.ts';
import { scopedText } from '@tradewind/messages/tenant.ts';
import type { Policy } from '../../commands/runtime/backlog/backlog.ts';
import { digest } from '../../commands/runtime/backlog/digest.ts';
import { LAST_PRIORITY, toUsualPlace, USUAL_PRIORITY } from '../../commands/runtime/backlog/turn.ts';
import type { PartContext } from '../../parts/part.ts';
import type { Limits } from '../limits.ts';
import type { DeclaredWorker } from '../worker.ts';

/** Returns the function that finds a command's key and priority; undefined if the worker takes commands as they come. */
export function placeOf<Command extends CommandType, Db, StandIn>(
  { definition, keyIn }: Pick<DeclaredWorker<Command, Db, StandIn>, 'definition' | 'keyIn'>,
  { tenants }: Pick<PartContext, 'tenants'>,
): Policy['place'] {
  const { limits, priority } = definition;
  if (!limits && !priority) return undefined;
  const [inOrder, yields] = [limits?.each?.atOnce === 1, limits?.each?.keep === 'latest'];
  return (given, message) => {
    const data = given as DataOf<Command>;
    const asked = Math.round(Number(priority?.(data)));
    return {
      key: keyIn ? scopedText(message.tenant, keyIn(data), tenants !== undefined) : toUsualPlace(message).key,
      priority: Number.isNaN(asked) ? USUAL_PRIORITY : Math.min(Math.max(asked, 1), LAST_PRIORITY),
      inOrder,
      // Each compensation has its own step to undo.
      yields: yields && message.undoes === undefined,
    };
  };
}

/** Returns a digest that changes if a release may give a command another key, or begins to keep the order of keys. */
export function keyingOf<Data>({ each }: Limits<Data> = {}): string | undefined {
  return each && digest(`${String(each.by)} ${each.atOnce === 1}`);
}
