import { currentPrincipal } from '@tradewind/chassis/acting.ts';
import { toExecutedStep } from '../../commands/runtime/answers.ts';
import type { Delivered, DispatchContext, Executor } from '../../commands/runtime/delivered.ts';
import {
  commit,
  consultReceipt,
  isLikelyNew,
  untilCommitted,
  type Ending,
} from '../../commands/runtime/receipt-protocol.ts';
import { NO_RECEIPT } from '../../commands/runtime/receipt-store.ts';
import { retryByAge } from '../../commands/runtime/retry-by-age.ts';
import { isSentOnce } from '../../commands/runtime/senders.ts';
import { afterItsCommand } from '../../commands/runtime/waiting-undos.ts';
import { handleBatch } from './batch.ts';
import type { AggregateDecider } from './decider.ts';

// This file is the way of an aggregate's command from its queue to its answer, from top to bottom.

export function createExecutor(service: DispatchContext, decider: AggregateDecider): Executor {
  return {
    actsOutside: false,
    unfolded: decider.unfolded,
    findWriteOf: (...given) => decider.findWriteOf(...given),
    handle(delivered) {
      const handle = () => takeTurn(service, decider, delivered);
      // An aggregate that throws has a bug and no outage. So a saga's command becomes a dead letter, and its saga sends it again.
      const { copy, turn } = delivered;
      return isSentOnce(copy.id) ? retryByAge(service.context.runtime, copy, handle, turn) : handle();
    },
    finish: async (begun) => (await decideAndCommit(service, decider, begun, false)).type === 'handled',
  };
}

/** 1. Take a turn. The commands for one aggregate run one after another, and new ones that wait together share a commit. */
async function takeTurn(service: DispatchContext, decider: AggregateDecider, delivered: Delivered): Promise<void> {
  const { command, lineage, inbox } = delivered;
  const isNew = isLikelyNew(delivered);
  const alone = () => decideAndCommit(service, decider, delivered, isNew);
  if (!isNew || inbox) return afterItsCommand(service, delivered, () => decider.inTurn(command, lineage, alone));
  await decider.inBatch(
    { ...delivered, lineage: { ...lineage, ...currentPrincipal() } },
    { alone, together: (all) => handleBatch(service, decider, all) },
  );
}

/** `decide` is pure, so running it for a command that turns out to be a repeat does no harm. */
function decideAndCommit(
  service: DispatchContext,
  decider: AggregateDecider,
  delivered: Delivered,
  isNew: boolean,
): Promise<Ending> {
  const { command, lineage } = delivered;
  return untilCommitted(service, delivered, async (again) => {
    // 2. Consult the receipt. A repeated command ends here.
    const found = await consultReceipt(service, delivered, isNew && !again ? NO_RECEIPT : undefined);
    if (found.type !== 'execute') return found;
    // 3. Load the aggregate's state: from the cache, or from the store after a conflict.
    const loaded = await decider.loadFor(command, { lineage, fresh: again });
    // 4. Decide: the user's `decide` returns events, or refuses.
    const execution = await decider.decide(command, loaded, lineage);
    // 5. Commit the events with the receipt. After a conflict, step 2 begins again.
    return commit(service, toExecutedStep(service, delivered, found.stored, execution));
  });
}
