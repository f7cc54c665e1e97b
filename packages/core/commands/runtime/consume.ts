import { inTenant } from '@tradewind/chassis/tenant.ts';
import { Decoder } from '@tradewind/messages/codec.ts';
import type { CommandType, Named } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { commandHandler } from '@tradewind/tasks/command-handler.ts';
import type { Consumer, Delivery } from '@tradewind/tasks/port.ts';
import type { PartContext } from '../../parts/part.ts';
import type { UndoAttributes } from '../engine-events.ts';
import { commandSettings, commandDecoder, lineageOf, type CommandContext, type Handle } from '../handler.ts';
import { CommandWithdrawn, isNotice, type Withdrawal } from '../withdrawal.ts';
import type { Policy } from './backlog/backlog.ts';
import { waitFor, type Turn, type TurnDelivery } from './backlog/turn.ts';
import { LeftEffects } from './left-effects.ts';
import type { Withdrawals } from './withdrawals.ts';

/** Keeps the commands whose steps an operator has ended, or whose sagas are cancelled. A service without a store cannot keep them. */
export interface Keeper extends Partial<Pick<Withdrawals, 'record' | 'cancel'>> {
  /** Whether a delivery must not run, since its command is withdrawn. */
  covers?(delivery: TurnDelivery): Promise<boolean> | boolean;
}

/** Handles a command. It has a turn if its queue has a backlog. */
export type HandleInTurn<Command extends CommandType> = (
  ...given: [...Parameters<Handle<Command>>, turn: Turn | undefined]
) => Promise<unknown>;

const notices = new Decoder([CommandWithdrawn]);

/** Starts a consumer on the queue of each command. It decodes each message, and settles it by what `handle` does. */
export function startConsumers<Command extends CommandType>(
  context: PartContext,
  commands: readonly Command[],
  handle: HandleInTurn<Command>,
  withdrawals: Keeper,
): Promise<Consumer[]> {
  const { tasks, runtime } = context;
  const { PREFETCH: prefetch } = context.use(commandSettings);
  const decode = commandDecoder(commands);
  const tracing = { tracer: runtime.tracer, system: tasks.features.adapter };
  const leftEffects = new LeftEffects(runtime);
  const withdraw = async (queue: string, withdrawal: Withdrawal) => {
    const { cancelled, commandType, commandId } = withdrawal;
    const left = await (cancelled
      ? withdrawals.cancel?.(queue, commandType, cancelled)
      : withdrawals.record?.(withdrawal));
    if (left) leftEffects.report(queue, commandId, left);
    context.backlogs?.of(queue)?.recheck(commandId);
  };
  const takeNotice = (delivery: Delivery) =>
    commandHandler(
      (envelope) => notices.parse(envelope).data as Withdrawal,
      (withdrawal) => withdraw(delivery.queue, withdrawal),
      runtime.logger,
      tracing,
    )(delivery);
  const takeCommand = (delivery: TurnDelivery) =>
    commandHandler(
      decode,
      async (command, envelope) => {
        const { queue, turn } = delivery;
        if (turn) findPlace(turn, context.backlogs?.of(queue)?.policy, command, envelope);
        if (withdrawals.covers && (await withdrawals.covers(delivery))) return;
        await inTenant(envelope.tenant, () => handle(command, contextOf(delivery, envelope), envelope, turn));
      },
      runtime.logger,
      tracing,
    )(delivery);
  const consume = (delivery: Delivery) => (isNotice(delivery.envelope) ? takeNotice : takeCommand)(delivery);
  for (const { queue } of commands) {
    leftEffects.add(queue);
    context.sharedProcess?.noticeTakers.set(queue, (withdrawal) => withdraw(queue, withdrawal));
  }
  return Promise.all(commands.map(({ queue }) => tasks.consume(queue, { prefetch }, consume)));
}

/**
 * Tells the backlog where a command stands, and turns one that must get a row away before it costs a statement. A compensation
 * goes on, since its receipt may show that it needs no call.
 */
function findPlace(turn: Turn, policy: Policy | undefined, { data }: Named, envelope: Envelope & UndoAttributes): void {
  turn.place = policy?.place?.(data, envelope);
  if (turn.type === 'none' && envelope.undoes === undefined) throw waitFor('turn');
}

function contextOf({ queue, attempt, redelivered, retriedUncounted }: Delivery, envelope: Envelope): CommandContext {
  return {
    lineage: lineageOf(envelope),
    inbox: { consumer: queue, messageId: envelope.id },
    redelivered: redelivered || attempt > 1 || retriedUncounted === true,
    wasUnsettled: redelivered,
  };
}
