import { storedNameOfEvent } from '@tradewind/declaration/reactions/part-added.ts';
import type { RunningView } from '../running-view.ts';
import type { Generations } from './generations.ts';

/** Names the events for which a view has a handler. */
export function eventNamesOf({ fold }: Pick<RunningView['view'], 'fold'>): string[] {
  return fold.events.map(storedNameOfEvent).sort();
}

/** Lists the wire types of all events of the view's own service, if the view handles any of them. */
export function ownTypesOf({ view, service }: Pick<RunningView, 'view' | 'service'>): string[] {
  return [...(view.fold.events.find((event) => event.service === service)?.definition.siblings ?? [])];
}

/**
 * Warns if a view handles other events than its live rows were built from, since its position in the log is past them.
 * That is no refusal, because the rows are right if the log had no such event.
 */
export async function checkEvents(running: RunningView, stored: Generations): Promise<void> {
  const { view, catalogues, runtime } = running;
  const declared = eventNamesOf(view);
  const noted =
    withDeclared(running, stored) === stored ? stored : await catalogues.change((is) => withDeclared(running, is));
  const { reads = declared } = noted;
  const added = declared.filter((each) => !reads.includes(each));
  const removed = reads.filter((each) => !declared.includes(each));
  const differences = [
    ...(added.length > 0 ? [`without a handler for ${added.join(', ')}`] : []),
    ...(removed.length > 0 ? [`with a handler for ${removed.join(', ')}`] : []),
  ];
  if (differences.length === 0) return;
  runtime.logger.warn(
    { code: 'declaration-doubtful' },
    `version ${view.version} of the view ${view.name} was built ${differences.join(' and ')}: if the log has such events from before, raise its version, so that it folds the past events as it is declared now`,
  );
}

/** Notes what this release declares. An event that the service declares for the first time has no past that the rows could lack. */
function withDeclared(running: RunningView, is: Generations): Generations {
  const { fold } = running.view;
  const { reads = eventNamesOf(running.view), known = [] } = is;
  const unknown = ownTypesOf(running).filter((type) => !known.includes(type));
  if (is.reads && unknown.length === 0) return is;
  const first = known.length > 0 ? fold.events.filter(({ definition }) => unknown.includes(definition.type)) : [];
  return {
    ...is,
    reads: [...new Set([...reads, ...first.map(storedNameOfEvent)])].sort(),
    known: [...known, ...unknown],
  };
}
