import type { VersionedState } from '@tradewind/event-store/aggregates.ts';
import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import { toExecutedStep } from '../../commands/runtime/answers.ts';
import type { Delivered, DispatchContext } from '../../commands/runtime/delivered.ts';
import { NO_RECEIPT, receiptLevels } from '../../commands/runtime/receipt-store.ts';
import { Draft } from '../../commands/runtime/shared-commits/draft.ts';
import { commitStep } from '../../commands/runtime/shared-commits/shared-commits.ts';
import type { AggregateDecider } from './decider.ts';

/**
 * Decides the commands that have waited for one aggregate in a row, each on the state that the one before leaves, and
 * commits them together. This only saves commits: the batch ends before a command that is not new, or that fails.
 * @param waiting their lineages name their principals, since one append has them all.
 * @returns how many of the first commands are handled
 */
export async function handleBatch(
  service: DispatchContext,
  decider: AggregateDecider,
  waiting: Delivered[],
): Promise<number> {
  const { runtime, store } = service.context;
  const attempt = async (fresh: boolean) => {
    // The first attempt assumes that no command has a receipt, and its commit checks that.
    const receipts = fresh
      ? await receiptLevels.readAll(
          store,
          waiting.map(({ receiptId }) => receiptId),
        )
      : [];
    const repeated = receipts.findIndex(({ revision }) => revision > 0);
    const draft = await decideInRow(service, decider, repeated < 0 ? waiting : waiting.slice(0, repeated), fresh);
    const [append] = draft.toAppends();
    if (append)
      await commitStep(service.context, {
        ...append,
        committed: () => draft.steps.forEach((step) => step.committed?.()),
      });
    return draft.steps.length;
  };
  return Number(await retryOnConflict(runtime, attempt));
}

async function decideInRow(service: DispatchContext, decider: AggregateDecider, commands: Delivered[], fresh: boolean) {
  const draft = new Draft();
  let latest: VersionedState<unknown> | undefined;
  for (const delivered of commands) {
    const { command, lineage } = delivered;
    const loaded = await decider.loadFor(command, { lineage, fresh }, latest);
    // A command whose decision throws does so again when it is handled alone, and is reported then.
    const execution = await decider.decide(command, loaded, lineage).catch(() => undefined);
    if (!execution || !draft.add(toExecutedStep(service, delivered, { stored: NO_RECEIPT }, execution))) break;
    latest = execution.after ?? execution.before;
  }
  return draft;
}
