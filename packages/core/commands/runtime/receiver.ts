import { actAs } from '@tradewind/chassis/acting.ts';
import { continueUnder, startMessageSpan } from '@tradewind/chassis/message-spans.ts';
import { inTenant } from '@tradewind/chassis/tenant.ts';
import { noTracer } from '@tradewind/chassis/tracer.ts';
import type { CommandType } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { principalOf } from '@tradewind/messages/principal.ts';
import { deliveryTallies } from '@tradewind/tasks/metrics.ts';
import type { EarlyBegins } from '../../workers/runtime/early-begins.ts';
import type { UndoAttributes } from '../engine-events.ts';
import { commandDecoder, lineageOf } from '../handler.ts';
import { toExecutedStep } from './answers.ts';
import type { DispatchContext } from './delivered.ts';
import type { Executor } from './executor.ts';
import { NO_RECEIPT } from './receipt-store.ts';
import type { Draft, Step } from './shared-commits/draft.ts';
import type { Receiver } from './shared-commits/shared-commits.ts';

/**
 * Lets an aggregate or a worker take part in the commit that sends its command. The step expects that the command has no
 * receipt, so a repeated or overtaken command makes that commit fail, and is then delivered by its queue.
 */
export function createReceiver(
  parts: DispatchContext,
  early: EarlyBegins,
  type: CommandType,
  executor: Executor,
): Receiver {
  const { tasks, runtime, personal } = parts.context;
  const [decode, tallies] = [commandDecoder([type]), deliveryTallies(runtime.metrics)];
  const handling = parts.handlings.get(type.definition.type);
  const operation = { type: 'process', system: tasks.features.adapter, destination: type.queue } as const;

  const answer = async (envelope: Envelope, draft: Draft): Promise<Step | undefined> => {
    const span = startMessageSpan(runtime.tracer ?? noTracer, envelope, operation);
    const lineage = { ...lineageOf(continueUnder(span, envelope)), ...principalOf(envelope) };
    const execution = await executor.executeIn?.(
      draft,
      decode(personal ? await personal.asDelivered(envelope) : envelope),
      lineage,
    );
    if (!execution) return undefined;
    const step = toExecutedStep(parts, { executor, handling, lineage, receiptId: envelope.id }, NO_RECEIPT, execution);
    return { ...step, committed: () => (step.committed?.(), span.end(), void (tallies.done.value += 1)) };
  };

  return {
    answers: !executor.actsOutside,
    async prepare(envelope: Envelope & UndoAttributes, draft) {
      // A compensation depends on its command's receipt, and so does a call that may be held back.
      if (envelope.undoes !== undefined || mayHoldBack(executor)) return undefined;
      const delayMs = tasks.delayOf?.(type.queue) ?? Infinity;
      if (executor.actsOutside)
        return early.prepare(envelope, delayMs, { isConfined: executor.isConfined?.(), by: handling });
      if (delayMs > 0) return undefined;
      return actAs(principalOf(envelope), () => inTenant(envelope.tenant, () => answer(envelope, draft)));
    },
  };
}

function mayHoldBack({ limited, retry, gate }: Executor): boolean {
  return Boolean(limited ?? retry) || gate?.isOpen === false;
}
