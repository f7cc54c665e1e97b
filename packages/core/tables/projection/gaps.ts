import type { Gap } from '../../views/rebuild/gap.ts';
import {
  BUILT_WITHOUT,
  isOvertaken,
  MAY_BE_BUILT_WITHOUT,
  warnOfGaps,
  wouldLackEvents,
} from '../../views/rebuild/lost-events.ts';
import type { ProjectionState } from './state.ts';
import { commitChange, type RunningProjection } from './writer.ts';

/**
 * Says why a projection's tables are not whole, or not current.
 * @param waits whether this version waits for an operator
 */
export async function findProjectionGaps(
  running: RunningProjection,
  state: ProjectionState,
  waits: boolean,
): Promise<Gap[]> {
  const { version } = running.projection;
  if (waits)
    return [
      {
        kind: 'not-current',
        detail: `Events have expired or left the log, so version ${version} waits for \`tradewind projections rebuild --accept-differences\`.`,
      },
    ];
  if (state.phase.type !== 'whole') return [{ kind: 'not-whole', detail: 'Its tables are being filled.' }];
  return findBuildGaps(running, state);
}

/** Notes that the tables lack events if retention has cut the log beyond them. */
export async function noteOvertaken(running: RunningProjection): Promise<void> {
  const { projection, expiries, log, parking, store } = running;
  const state = expiries && (await store.progressOf(projection.name).read())?.state;
  if (
    state?.phase.type !== 'whole' ||
    !(await isOvertaken(log, parking.group, projection.topics, async () => state.positions))
  )
    return;
  await commitChange(running, async (is) => ({
    state: is.build === state.build ? { ...is, lack: { build: is.build, lacksEvents: true } } : is,
  }));
}

/** Warns at a start if the tables lack events. A build without a note is whole if no event has gone yet, and gets that noted. */
export async function reviewBuild(running: RunningProjection, state: ProjectionState): Promise<void> {
  const [{ projection, expiries, runtime }, { build, lack }] = [running, state];
  if (expiries && build !== (lack?.build ?? 0) && !(await wouldLackEvents(running, projection.folds)))
    await commitChange(running, async (is) => ({
      state: is.build === build ? { ...is, lack: { build, lacksEvents: false } } : is,
    }));
  else warnOfGaps(runtime.logger, `the projection ${projection.name}`, await findBuildGaps(running, state));
}

/** Says whether the last build went without some events. It never rejects. */
async function findBuildGaps(running: RunningProjection, { build, lack, phase }: ProjectionState): Promise<Gap[]> {
  if (lack?.build === build) return lack.lacksEvents ? [BUILT_WITHOUT] : [];
  // A build on an empty log has missed nothing.
  if (phase.type !== 'whole' || phase.records === 0) return [];
  return (await wouldLackEvents(running, running.projection.folds).catch(() => false)) ? [MAY_BE_BUILT_WITHOUT] : [];
}
