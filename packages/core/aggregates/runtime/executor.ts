import { currentPrincipal } from '@tradewind/chassis/acting.ts';
import type { Delivered, DispatchContext, Executor } from '../../commands/runtime/delivered.ts';
import { handleCommand } from '../../commands/runtime/handle-command.ts';
import {
  assumeNew,
  RECEIVED,
  type Begun,
  type Due,
  type Ending,
  type Received,
} from '../../commands/runtime/life-cycle.ts';
import { isLikelyNew } from '../../commands/runtime/read-receipt.ts';
import { NO_RECEIPT } from '../../commands/runtime/receipt-store.ts';
import { retryByAge } from '../../commands/runtime/retry-by-age.ts';
import { isSentOnce } from '../../commands/runtime/senders.ts';
import { afterItsCommand } from '../../commands/runtime/waiting-undos.ts';
import { handleBatch } from './batch.ts';
import type { AggregateDecider } from './decider.ts';

/** Creates an aggregate's part in the life cycle of its commands. */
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
    finish: async (begun) => (await decideAndCommit(service, decider, begun, RECEIVED)).name === 'done',
  };
}

/** The commands for one aggregate run one after another, and new ones that wait together share a commit. */
async function takeTurn(service: DispatchContext, decider: AggregateDecider, delivered: Delivered): Promise<void> {
  const { command, lineage, inbox } = delivered;
  const isNew = isLikelyNew(delivered);
  const alone = () => decideAndCommit(service, decider, delivered, isNew ? assumeNew(NO_RECEIPT) : RECEIVED);
  if (!isNew || inbox) return afterItsCommand(service, delivered, () => decider.inTurn(command, lineage, alone));
  await decider.inBatch(
    { ...delivered, lineage: { ...lineage, ...currentPrincipal() } },
    { alone, together: (all) => handleBatch(service, decider, all) },
  );
}

/** The user's `decide` is pure, so running it for a command that turns out to be a duplicate does no harm. */
function decideAndCommit(
  service: DispatchContext,
  decider: AggregateDecider,
  delivered: Delivered,
  first: Received | Due,
): Promise<Ending> {
  const { command, lineage } = delivered;
  const execute = ({ isRetry }: Begun) => decider.execute(command, { lineage, fresh: isRetry });
  return handleCommand({ service, delivered, actions: { execute } }, first);
}
