import { outlivesEvents } from '@tradewind/core/retention/outlived.ts';
import { horizonLevel } from '@tradewind/event-store/horizon.ts';
import type { RecoveryOptions } from '../options.ts';
import type { SystemReport } from './report.ts';

/** Names the views and projections that a recovery would build again, although their rows have outlived events. */
export async function findShrinkingFolds(
  { system, portsOf }: Pick<RecoveryOptions, 'system' | 'portsOf'>,
  { consumers }: SystemReport,
): Promise<string[]> {
  const rebuilt = consumers.flatMap(({ group, action }) => (action === 'rebuilt' ? group : []));
  const subjects = system.services.flatMap(({ contract, parts }) =>
    parts.flatMap((part) =>
      part.folds &&
      outlivesEvents(part.folds, system.services) &&
      part.needs?.(contract).groups?.some(({ name }) => rebuilt.includes(name))
        ? part.folds.subject
        : [],
    ),
  );
  for (const store of subjects.length > 0 ? system.services.flatMap((each) => portsOf(each).store ?? []) : [])
    if ((await horizonLevel.read(store)).revision > 0)
      return subjects.map(
        (subject) =>
          `A recovery builds ${subject} again, without the events that have expired: save its rows, and add --accept-loss.`,
      );
  return [];
}
