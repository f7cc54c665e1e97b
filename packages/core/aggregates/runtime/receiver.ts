import { actAs } from '@tradewind/chassis/acting.ts';
import { continueUnder, startMessageSpan } from '@tradewind/chassis/message-spans.ts';
import { inTenant } from '@tradewind/chassis/tenant.ts';
import { noTracer } from '@tradewind/chassis/tracer.ts';
import type { CommandType } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { principalOf } from '@tradewind/messages/principal.ts';
import { deliveryTallies } from '@tradewind/tasks/metrics.ts';
import type { UndoAttributes } from '../../commands/engine-events.ts';
import { commandDecoder, lineageOf } from '../../commands/handler.ts';
import { toExecutedStep } from '../../commands/runtime/answers.ts';
import type { DispatchContext } from '../../commands/runtime/delivered.ts';
import { NO_RECEIPT } from '../../commands/runtime/receipt-store.ts';
import type { Draft, Step } from '../../commands/runtime/shared-commits/draft.ts';
import type { Receiver } from '../../commands/runtime/shared-commits/shared-commits.ts';
import { withOwner, type OwnerAttributes } from '../../commands/owner.ts';
import type { AggregateDecider } from './decider.ts';

/**
 * Lets an aggregate take part in the commit that sends its command. The step expects that the command has no
 * receipt, so a repeated or overtaken command makes that commit fail, and is then delivered by its queue.
 */
export function createReceiver(parts: DispatchContext, decider: AggregateDecider, type: CommandType): Receiver {
  const { tasks, runtime, personal } = parts.context;
  const [decode, tallies] = [commandDecoder([type]), deliveryTallies(runtime.metrics)];
  const handling = parts.handlings.get(type.definition.type);
  const operation = { type: 'process', system: tasks.features.adapter, destination: type.queue } as const;

  const answer = async (envelope: Envelope & OwnerAttributes, draft: Draft): Promise<Step | undefined> => {
    const span = startMessageSpan(runtime.tracer ?? noTracer, envelope, operation);
    const lineage = { ...lineageOf(continueUnder(span, envelope)), ...principalOf(envelope) };
    const execution = await decider.executeIn(
      draft,
      withOwner(decode(personal ? await personal.asDelivered(envelope) : envelope), envelope),
      lineage,
    );
    if (!execution) return undefined;
    const step = toExecutedStep(
      parts,
      { wire: envelope, executor: decider, handling, lineage, receiptId: envelope.id },
      { stored: NO_RECEIPT },
      execution,
    );
    return { ...step, committed: () => (step.committed?.(), span.end(), void (tallies.done.value += 1)) };
  };

  return {
    answers: true,
    async prepare(envelope: Envelope & UndoAttributes, draft) {
      // A compensation depends on its command's receipt, and no command overtakes those that wait in the queue.
      if (envelope.undoes !== undefined || (tasks.delayOf?.(type.queue) ?? Infinity) > 0) return undefined;
      return await actAs(principalOf(envelope), () => inTenant(envelope.tenant, () => answer(envelope, draft)));
    },
  };
}
