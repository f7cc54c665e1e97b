import { recordName } from '@tradewind/log/parking/parking-cache.ts';
import type { RecordLocation } from '@tradewind/log/parking/port.ts';
import type { Gap } from './gap.ts';
import { BUILT_WITHOUT, isOvertaken, MAY_BE_BUILT_WITHOUT, warnOfGaps, wouldLackEvents } from './lost-events.ts';
import type { FinishedBuild, ReadModel } from './read-model.ts';

/** The most dropped events that a gap names. */
const MAX_NAMED = 3;

/** Notes that a build lacks events if retention has cut the log beyond it. @returns the build with its note */
export async function noteOvertaken(model: ReadModel, build: FinishedBuild): Promise<FinishedBuild> {
  const { expiries, log, parking, topics } = model;
  if (!expiries || !(await isOvertaken(log, parking.group, topics, () => build.positions()))) return build;
  await build.noteLack(true);
  return { ...build, lacksEvents: true };
}

/** Warns at a start if a build lacks events. A build without a note is whole if no event has gone yet, and gets that noted. */
export async function reviewBuild(model: ReadModel, build: FinishedBuild): Promise<void> {
  const { kind, name, folds } = model.declared;
  const needsNote = model.expiries !== undefined && build.lacksEvents === undefined;
  if (needsNote && !(await wouldLackEvents(model, folds))) await build.noteLack(false);
  else warnOfGaps(model.runtime.logger, `the ${kind} ${name}`, await findBuildGaps(model, build));
}

/** Says whether a build went without some events. It never rejects. */
export async function findBuildGaps(model: ReadModel, { lacksEvents, mayLackEvents }: FinishedBuild): Promise<Gap[]> {
  if (lacksEvents !== undefined) return lacksEvents ? [BUILT_WITHOUT] : [];
  if (!mayLackEvents) return [];
  // A service that does not answer must hold up no report.
  const haveGone = await wouldLackEvents(model, model.declared.folds).catch(() => false);
  return haveGone ? [MAY_BE_BUILT_WITHOUT] : [];
}

/** Names the events that an operator has dropped. No rebuild of this version folds them. */
export function gapsOfDropped(group: string, dropped: readonly RecordLocation[]): Gap[] {
  if (dropped.length === 0) return [];
  const events = dropped.length === 1 ? 'a dropped event' : `${dropped.length} dropped events`;
  // A record that the log has lost has a negative offset, which names no place.
  const places = dropped
    .filter(({ offset }) => offset >= 0)
    .slice(0, MAX_NAMED)
    .map(recordName);
  const named = places.length === 0 ? '' : `${places.length < dropped.length ? ', such as' : ':'} ${places.join(', ')}`;
  const detail = `It lacks ${events}${named}. See \`tradewind parked list --dropped --group ${group}\`.`;
  return [{ kind: 'not-whole', detail }];
}
