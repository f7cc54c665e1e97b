import type { Gap } from '../../views/life-cycle/gap.ts';
import { countBehind, listUnread, readEnds } from '../../views/life-cycle/positions.ts';
import type { FinishedBuild, StoredCode, StoredReadModel } from '../../views/life-cycle/read-model.ts';
import { neverRebuilt, type RebuildState } from '../../views/rebuild/state.ts';
import { findLoss } from './expiry.ts';
import { askRebuild, toRebuildState, type ProjectionState } from './state.ts';
import { commitChange, type RunningProjection } from './writer.ts';

/** A projection before its first start, or in a simulation. */
export const nothingStored: StoredReadModel = {
  code: undefined,
  build: undefined,
  isReadable: false,
  rebuild: neverRebuilt,
  findUnfinished: async () => undefined,
  listUnread: async () => [],
  listGenerations: async () => [],
};

/** Reads the state of a projection, and describes it for the life cycle. */
export async function loadProjection(running: RunningProjection): Promise<StoredReadModel> {
  const { projection, store, log } = running;
  const state = (await store.progressOf(projection.name).read())?.state;
  if (!state) return nothingStored;
  const { version, phase, positions } = state;
  // The tables of another version stay while a rebuild would lose rows.
  let obstacle: Promise<string | undefined> | undefined;
  const findObstacle = async () => (version === projection.version ? undefined : (obstacle ??= findLoss(running)));
  return {
    code: keepsRows(running, state) ? storedCodeOf(running, state) : undefined,
    build: phase.type === 'whole' ? finishedBuildOf(running, state, phase.records) : undefined,
    isReadable: phase.type === 'whole',
    rebuild: toRebuildState(state),
    findRebuildError: async () => findRebuildError(running, await findObstacle()),
    findUnfinished: async () => describeUnfinished(running, state, await findObstacle()),
    listUnread: async () => listUnread(positions, await readEnds(log, projection.topics)),
    async listGenerations() {
      const { fills } = projection.definition;
      const rows = await store.transact('read', (transaction) => store.contentsIn(transaction).count(fills));
      return [{ version, name: 'live', rows, records: countBehind([], positions) }];
    },
  };
}

function keepsRows({ projection }: RunningProjection, { version, phase }: ProjectionState): boolean {
  return version === projection.version && phase.type !== 'emptying';
}

function storedCodeOf(running: RunningProjection, state: ProjectionState): StoredCode {
  const change = (to: (is: ProjectionState) => ProjectionState) =>
    commitChange(running, async (is) => ({ state: to(is) }));
  return {
    history: state.code,
    declared: () => running.code,
    changeHistory: (to) => change((is) => (keepsRows(running, is) ? { ...is, code: to(is.code) } : is)),
    wouldLoseRows: async () => (await findLoss(running)) !== undefined,
    discardRows: () => change((is) => askRebuild({ ...is, code: undefined }, is.version, running.runtime.clock.now())),
  };
}

function finishedBuildOf(running: RunningProjection, state: ProjectionState, records: number): FinishedBuild {
  const { build, lack, positions } = state;
  return {
    lacksEvents: lack?.build === build ? lack.lacksEvents : undefined,
    // A build on an empty log has missed nothing.
    mayLackEvents: records > 0,
    positions: async () => positions,
    noteLack: (lacksEvents) =>
      commitChange(running, async (is) => ({
        state: is.build === build ? { ...is, lack: { build, lacksEvents } } : is,
      })),
  };
}

async function findRebuildError(
  { parking }: RunningProjection,
  obstacle: string | undefined,
): Promise<RebuildState['error']> {
  if (obstacle) return { code: 'log-incomplete', detail: obstacle };
  const { records: parked } = await parking.lot.standing(parking.group);
  if (parked === 0) return undefined;
  return { code: 'events-parked', detail: `The tables lack parked events: ${parked}. See \`parked list\`.` };
}

function describeUnfinished(
  { projection }: RunningProjection,
  { phase }: ProjectionState,
  obstacle: string | undefined,
): Gap | undefined {
  if (obstacle)
    return {
      kind: 'not-current',
      detail: `Events have expired or left the log, so version ${projection.version} waits for \`tradewind projections rebuild --accept-differences\`.`,
    };
  return phase.type === 'whole' ? undefined : { kind: 'not-whole', detail: 'Its tables are being filled.' };
}
