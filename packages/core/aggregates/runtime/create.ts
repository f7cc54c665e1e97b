import type { RunningAggregate } from '../../commands/execution.ts';
import { dispatcherPart } from '../../commands/runtime/dispatcher.ts';
import type { CreatedPart, PartContext } from '../../parts/part.ts';
import { foldOf } from '../../state/fold.ts';
import { UniqueValues } from '../../unique/runtime/unique-values.ts';
import type { AggregatePart } from '../aggregate-routes.ts';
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
