import type { RunningAggregate } from '@tradewind/declaration/commands/execution.ts';
import type { CreatedPart, PartContext } from '@tradewind/declaration/part.ts';
import type { AggregatePart } from '@tradewind/declaration/routes/aggregate-routes.ts';
import { foldOf } from '@tradewind/declaration/state/fold.ts';
import { dispatcherPart } from '../commands/dispatcher.ts';
import { UniqueValues } from '../unique/unique-values.ts';
import { AggregateExecutor } from './executor.ts';
import { pastStateRoute } from './past-state.ts';
import { aggregateProblems } from './routes.ts';

export function createAggregate<State>(
  { rules, commands }: AggregatePart,
  context: PartContext,
): CreatedPart<RunningAggregate<State>> {
  const unique = rules.unique && new UniqueValues(rules, foldOf(rules), context);
  const executor = new AggregateExecutor(rules, context, unique, commands);
  const queued = commands.filter(({ isLocal }) => !isLocal);
  const start = queued.length > 0 ? context.use(dispatcherPart).register(queued, executor) : async () => [];
  const value = executor as RunningAggregate as RunningAggregate<State>;
  const created = { value, start, routes: [pastStateRoute(rules, context)], problems: aggregateProblems };
  if (!unique) return created;
  return { ...created, start: () => unique.start(start), recovery: { review: (review) => unique.review(review) } };
}
