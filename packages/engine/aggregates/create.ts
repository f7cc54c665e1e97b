import type { RunningAggregate } from '@tradewind/declaration/commands/execution.ts';
import type { CreatedPart, PartContext } from '@tradewind/declaration/part.ts';
import type { AggregatePart } from '@tradewind/declaration/routes/aggregate-routes.ts';
import { foldOf } from '@tradewind/declaration/state/fold.ts';
import { dispatcherPart } from '../commands/dispatcher.ts';
import { UniqueValues } from '../unique/unique-values.ts';
import { AggregateExecutor } from './executor.ts';
import { pastStateRoute } from './past-state.ts';
import { aggregateProblems } from './routes.ts';

export function createAggregate(
  { rules, commands }: AggregatePart,
  context: PartContext,
): CreatedPart<RunningAggregate> {
  const unique = rules.unique && new UniqueValues(rules, foldOf(rules), context);
  const value = new AggregateExecutor(rules, context, unique);
  const start = context.use(dispatcherPart).register(commands, value);
  const created = { value, start, routes: [pastStateRoute(rules, context)], problems: aggregateProblems };
  if (!unique) return created;
  return { ...created, start: () => unique.start(start), recovery: { review: (review) => unique.review(review) } };
}
