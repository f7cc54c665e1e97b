import type { CommandType } from '@tradewind/messages/contract.ts';
import { dispatcher } from '../../commands/dispatcher.ts';
import type { RunningAggregate } from '../../commands/execution.ts';
import type { CommandDispatcher } from '../../commands/runtime/dispatcher.ts';
import type { CreatedPart, PartContext } from '../../parts/part.ts';
import { foldOf } from '../../state/fold.ts';
import { UniqueValues } from '../../unique/runtime/unique-values.ts';
import type { AggregatePart } from '../aggregate-routes.ts';
import { AggregateDecider } from './decider.ts';
import { createExecutor } from './executor.ts';
import { pastStateRoute } from './past-state.ts';
import { createReceiver } from './receiver.ts';
import { aggregateProblems } from './routes.ts';

export function createAggregate<State>(
  { rules, commands }: AggregatePart,
  context: PartContext,
): CreatedPart<RunningAggregate<State>> {
  const unique = rules.unique && new UniqueValues(rules, foldOf(rules), context);
  const decider = new AggregateDecider(rules, context, unique, commands);
  const queued = commands.filter(({ isLocal }) => !isLocal);
  const start = queued.length > 0 ? register(context, queued, decider) : async () => [];
  const value = decider as RunningAggregate as RunningAggregate<State>;
  const created = { value, start, routes: [pastStateRoute(rules, context)], problems: aggregateProblems };
  if (!unique) return created;
  return { ...created, start: () => unique.start(start), recovery: { review: (review) => unique.review(review) } };
}

/** @returns the function that starts the consumers of these commands */
function register(context: PartContext, commands: CommandType[], decider: AggregateDecider) {
  const commandDispatcher = context.use(dispatcher) as CommandDispatcher;
  const { service } = commandDispatcher;
  for (const { queue } of commands) context.backlogs?.inherit(queue);
  return commandDispatcher.register(commands, {
    executor: createExecutor(service, decider),
    receiverOf: (command) => createReceiver(service, decider, command),
  });
}
