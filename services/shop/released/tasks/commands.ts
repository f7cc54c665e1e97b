import type { Logger } from '@tradewind/chassis/logger.ts';
import type { Tracer } from '@tradewind/chassis/tracer.ts';
import type { CommandOf } from '../events/catalogue/commands.ts';
import type { Lineage } from '@tradewind/messages/envelope.ts';
import { commandQueues, exchangeDeclaration, exchanges } from '../events/topology.ts';
import { taskHandler } from './handler.ts';
import type { Consumer, Delivery, Tasks, Topology } from '@tradewind/tasks/port.ts';

/** Commands of the saga, each with a queue of its own. */
export type SagaCommand = keyof typeof commandQueues;

export interface CommandContext {
  /** The correlation and causation ids for the events that the command produces. */
  lineage: Lineage;
  /**
   * The inbox entry for the command. Commit it, with the events if there are any, so that the command takes effect
   * once.
   */
  inbox: { consumer: string; messageId: string };
  /** The command may have been handled before, at least in part. */
  redelivered: boolean;
}

/** Returns the topology that a participant declares to receive these commands. */
export function commandTopology(commands: readonly SagaCommand[]): Topology {
  const queues = commands.map((command) => commandQueues[command]);
  return {
    exchanges: [exchangeDeclaration('commands')],
    queues: queues.map((name) => ({ name })),
    bindings: queues.map((queue) => ({ exchange: exchanges.commands, queue, pattern: queue })),
  };
}

/** Handles commands of the saga, at most `prefetch` of each kind at a time. */
export function consumeCommands<Name extends SagaCommand>(
  { tasks, logger, tracer }: { tasks: Tasks; logger: Logger; tracer?: Tracer | undefined },
  commands: readonly Name[],
  prefetch: number,
  handle: (command: CommandOf<Name>, context: CommandContext) => Promise<unknown>,
): Promise<Consumer[]> {
  return Promise.all(
    commands.map((name) =>
      tasks.consume(commandQueues[name], { prefetch }, (delivery) =>
        taskHandler<Name>(
          async (command, envelope) => void (await handle(command, contextOf({ ...delivery, envelope }))),
          logger,
          { tracer, system: tasks.features.adapter },
        )(delivery),
      ),
    ),
  );
}

function contextOf({ envelope, queue, attempt, redelivered }: Delivery): CommandContext {
  const { id, correlationid, traceparent } = envelope;
  return {
    lineage: { correlationid, causationid: id, ...(traceparent !== undefined && { traceparent }) },
    inbox: { consumer: queue, messageId: id },
    redelivered: redelivered || attempt > 1,
  };
}
