import { storedNameOfEvent } from '@tradewind/declaration/reactions/first-start.ts';
import type { RunningView } from '../running-view.ts';
import type { Generations } from './generations.ts';

/** Names the events for which a view has a handler. */
export function eventNamesOf({ fold }: Pick<RunningView['view'], 'fold'>): string[] {
  return fold.events.map(storedNameOfEvent).sort();
}

/**
 * Warns if a view handles other events than its live rows were built from, since its position in the log is past them.
 * That is no refusal, because the rows are right if the log had no such event.
 */
export async function checkEvents({ view, catalogues, runtime }: RunningView, { reads }: Generations): Promise<void> {
  const declared = eventNamesOf(view);
  if (!reads) return void (await catalogues.change((is) => (is.reads ? is : { ...is, reads: declared })));
  const added = declared.filter((each) => !reads.includes(each));
  const removed = reads.filter((each) => !declared.includes(each));
  const differences = [
    ...(added.length > 0 ? [`without a handler for ${added.join(', ')}`] : []),
    ...(removed.length > 0 ? [`with a handler for ${removed.join(', ')}`] : []),
  ];
  if (differences.length === 0) return;
  runtime.logger.warn(
    { code: 'declaration-doubtful' },
    `version ${view.version} of the view ${view.name} was built ${differences.join(' and ')}: raise its version, so that it folds the past events as it is declared now`,
  );
}
