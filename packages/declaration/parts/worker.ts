import { KeyedQueue } from '@tradewind/chassis/keyed-queue.ts';
import type { CommandType, DataOf, Named } from '@tradewind/messages/contract.ts';
import { Refusal } from '@tradewind/messages/decider.ts';
import { kebabCase } from '@tradewind/messages/names.ts';
import { guard, type Executor } from '../commands/guard.ts';
import { checkEvents, EventWriter, type Decided, type NamesIn } from '../commands/own-events.ts';
import type { Part, PartContext } from '../part.ts';

export interface WorkContext extends Pick<PartContext, 'use' | 'runtime' | 'http'> {
  /** An idempotency key that is the same for every attempt at this command. Pass it to the external system. */
  key: string;
  /** For a compensation, the `key` of the command that it undoes. */
  undoes: string | undefined;
}

interface WorkerDefinition<Command extends CommandType, Result> {
  /** Ports and settings that `run` gets from `use`. */
  uses?: readonly Part[];
  /**
   * Performs the command, possibly more than once for a key. Throw a `Refusal` to reject it; any other error is
   * retried.
   */
  run(command: DataOf<Command>, context: WorkContext): Result | Promise<Result>;
}

/**
 * Declares a worker: the handler of a command that has external effects through a port. Its events go to the stream
 * `COMMAND:SAGA-ID`.
 */
export function worker<Command extends CommandType, Result extends Decided<Named> | void>(
  command: Command,
  { uses = [], run }: WorkerDefinition<Command, Result>,
): Part<undefined, NamesIn<Result>> {
  const name = kebabCase(command.type);
  return {
    kind: 'worker',
    name,
    uses: [guard, ...uses],
    needs: () => ({ handles: [command] }),
    create(context) {
      const { contract, runtime, http, use } = context;
      const queue = new KeyedQueue();
      const executor: Executor = {
        actsOutside: true,
        inTurn: (_, { correlationid }, work) => queue.run([correlationid], work),
        async execute({ data }, { lineage, undoes }) {
          const { correlationid, causationid: key } = lineage;
          try {
            const decided = await run(data, { key, undoes, use, runtime, http });
            const events = new EventWriter(context, correlationid, lineage).events(
              checkEvents(contract, decided ?? undefined),
            );
            return { write: { stream: `${name}:${correlationid}`, expected: 'any', events } };
          } catch (refusal) {
            if (refusal instanceof Refusal) return { refusal };
            throw refusal;
          }
        },
      };
      return { start: use(guard).register([command], executor) };
    },
  };
}
