import { nameOf, type CommandType, type DataOf, type EventType, type Named } from '@tradewind/messages/contract.ts';
import { checkName, refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { commandExchange, kebabCase, pascalCase } from '@tradewind/messages/names.ts';
import { reviewOptions, type KnownOptions } from '@tradewind/messages/options.ts';
import { checkMarksAgree } from '../privacy/unmarked-copies.ts';
import { toReach } from '../commands/owner.ts';
import { hasOwnQueue } from '../commands/queues.ts';
import { toBeginning, type Beginning } from '../parts/beginning.ts';
import type { Decided, NamesIn } from '../parts/own-events.ts';
import type { Part } from '../parts/part.ts';
import { withWarnings } from '../parts/with-warnings.ts';
import { declareWorker, type WorkerDefinition, type WorkerPart, type WorkContext } from '../workers/worker.ts';
import { Reaction } from './reaction.ts';

/** A default name joins the names of two messages. */
const MAX_NAME_LENGTH = 100;

interface ReactionOptions extends Pick<Beginning, 'from'> {
  /**
   * Names the reaction's consumer group and commands. With another name it is a new reaction. Default: the name of the
   * event, followed by that of the command for `send`.
   */
  name?: string;
  /**
   * With `'stream'`, the default, the effect of an event waits for those of the earlier events of its aggregate or saga. With
   * `'any'`, they may run side by side, and pass one that fails.
   */
  order?: 'stream' | 'any';
  /** For `send`: a field of the command. The aggregate refuses the command if its state has another customer's id in that field. */
  owner?: string;
  /** For `send`: says that the command may reach any customer's aggregate. */
  shared?: boolean;
}

type ToCommand<Data, Command extends CommandType> = (
  event: Data,
  facts: { time: string },
) => DataOf<Command> | undefined;

type Worked = Decided<Named> | void;
type WorkerOptions<Data> = Omit<WorkerDefinition<CommandType<string, Data>, void>, 'run'>;

interface On<Data> {
  /**
   * Sends a command for each event. `toData` makes its data, or returns undefined to leave the event out. It is required
   * unless the event already fits the command.
   */
  send<Command extends CommandType>(
    command: Command,
    ...toData: [Data] extends [DataOf<Command>]
      ? [toData?: ToCommand<Data, NoInfer<Command>>]
      : [toData: ToCommand<Data, NoInfer<Command>>]
  ): Part<undefined, never>;
  /** Runs a function for each event, as a worker with these options: possibly more than once, with the same `key`. */
  run<Result extends Worked | Promise<Worked>>(
    run: (event: Data, context: WorkContext) => Result,
    options?: WorkerOptions<Data>,
  ): Part<undefined, NamesIn<Awaited<Result>>>;
}

const OPTIONS: KnownOptions<ReactionOptions> = {
  name: 'plain',
  from: 'plain',
  order: 'plain',
  owner: 'plain',
  shared: 'plain',
};

/**
 * Declares a reaction to an event, which has one effect for each occurrence.
 * @throws CodedError `declaration-invalid`
 */
export function on<Event extends EventType>(event: Event, options: ReactionOptions = {}): On<DataOf<Event>> {
  if (event?.kind !== 'event') refuseDeclaration('on needs an event of a contract, as in on(orders.Confirmed)');
  const subject = `the reaction to ${nameOf(event)}`;
  const { from = 'now', unsaid } = toBeginning(subject, options.from);
  if (options.name !== undefined) checkName(subject, options.name, MAX_NAME_LENGTH);
  const { order = 'stream', owner } = options;
  if (order !== 'stream' && order !== 'any') refuseDeclaration(`the order of ${subject} must be 'stream' or 'any'`);
  const nameBy = (...messages: (EventType | CommandType)[]) =>
    options.name ?? messages.map(({ type, formerly = type }) => kebabCase(formerly)).join('-');
  const doubts = reviewOptions(subject, options, OPTIONS);
  const same = (data: unknown) => data;
  return {
    send(command, ...[toData = same]) {
      if (command?.kind !== 'command' || !hasOwnQueue(command) || typeof toData !== 'function')
        refuseDeclaration(`${subject} needs a command that has a queue, and then a function that makes its data`);
      checkMarksAgree([event], [command]);
      return withWarnings(
        new Reaction<never>({
          name: nameBy(event, command),
          event,
          from,
          order,
          unsaid,
          commandIn: () => command,
          toData,
          reach: toReach(subject, options, command),
        }),
        doubts,
      );
    },
    run(run, workerOptions) {
      if (typeof run !== 'function') refuseDeclaration(`${subject} needs a function to run, and then its options`);
      if (owner !== undefined)
        refuseDeclaration(`${subject} runs a function, so its owner would guard nothing: leave it out`);
      const name = nameBy(event);
      const commandIn = (service: string) => commandFor(event, service, name);
      const own = inAnyService((service) => declareWorker(commandIn(service), { ...workerOptions, run }));
      return withWarnings(
        new Reaction({ name, event, from, order, unsaid, commandIn, toData: same, worker: own }),
        doubts,
      );
    },
  };
}

/** Makes the command that carries an event to a reaction's worker. It has the event's schemas and versions. */
function commandFor({ definition }: EventType, service: string, name: string): CommandType {
  const [type, queue] = [`On${pascalCase(name)}`, `${service}.on-${name}`];
  return Object.assign((data: unknown) => ({ type, data }), {
    kind: 'command' as const,
    type,
    service,
    queue,
    exchange: commandExchange,
    definition: { ...definition, type: `tradewind.${queue}` },
  });
}

/** Makes a part from a function of its service's name, which is known only once a service lists the part. */
function inAnyService(partIn: (service: string) => WorkerPart): WorkerPart {
  const first = partIn('engine');
  const { declaredAt } = first.declaredIn('engine');
  return {
    ...first,
    needs: (contract) => partIn(contract.service).needs?.(contract) ?? {},
    declaredIn: (service) => ({ ...partIn(service).declaredIn(service), declaredAt }),
  };
}
