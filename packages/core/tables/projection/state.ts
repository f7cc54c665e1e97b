import { partitionName } from '@tradewind/log/group/store.ts';
import type { CodeHistory } from '../../parts/code/history.ts';
import { countBehind } from '../../views/life-cycle/positions.ts';
import { neverRebuilt, type RebuildState } from '../../views/rebuild/state.ts';
import type { Position } from '../../views/store/port.ts';

/** How far the tables of a projection are filled. Times are in epoch milliseconds. */
export type Phase =
  /** The tables are about to be emptied. */
  | { type: 'emptying'; startedAt: number }
  /** The tables are incomplete until the positions reach `ends`, where the log ended when they were emptied. */
  | { type: 'filling'; startedAt: number; ends: Position[] }
  | { type: 'whole'; startedAt: number; endedAt: number; records: number };

export interface ProjectionState {
  /** The version of the projection whose processes may write. */
  version: number;
  /** How often the tables were emptied. */
  build: number;
  /** The tables that any release of the projection has filled, and that no other projection has adopted since. */
  tables: readonly string[];
  /** The code that has filled the tables. A state that was stored without it gets it at the next start. */
  code?: CodeHistory | undefined;
  /** Whether a build began after events had gone. A stored state may lack this, or have it for another build. */
  lack?: { build: number; lacksEvents: boolean };
  positions: Position[];
  phase: Phase;
}

export interface StoredState {
  /** Each change of the state raises it by one. */
  revision: number;
  state: ProjectionState;
}

export function firstState(version: number, now: number): ProjectionState {
  return { version, build: 0, tables: [], positions: [], phase: { type: 'emptying', startedAt: now } };
}

/** Begins a rebuild by a version of the projection. */
export function askRebuild(state: ProjectionState, version: number, now: number): ProjectionState {
  const code = version === state.version ? state.code : undefined;
  return { ...state, version, code, phase: { type: 'emptying', startedAt: now } };
}

/** Returns the state of tables that have just been emptied, while the log has these ends. */
export function emptied(state: ProjectionState, ends: Position[], now: number): ProjectionState {
  const phase = { type: 'filling' as const, startedAt: state.phase.startedAt, ends };
  return advance({ ...state, build: state.build + 1, positions: [], phase }, [], now);
}

/** Moves the positions forward, and ends a rebuild that has reached its ends. */
export function advance(state: ProjectionState, reached: Position[], now: number): ProjectionState {
  const ascending = [...state.positions, ...reached].sort((a, b) => a.next - b.next);
  const positions = [...new Map(ascending.map((each) => [partitionName(each), each])).values()];
  const { phase } = state;
  if (phase.type !== 'filling' || countBehind(positions, phase.ends) > 0) return { ...state, positions };
  const records = countBehind([], phase.ends);
  return { ...state, positions, phase: { type: 'whole', startedAt: phase.startedAt, endedAt: now, records } };
}

/** Returns a projection's phase in the form of a view's rebuild. */
export function toRebuildState({ phase, positions }: ProjectionState): RebuildState {
  const begun = { ...neverRebuilt, startedAt: phase.startedAt };
  if (phase.type === 'whole')
    return { ...begun, state: 'done', records: phase.records, total: phase.records, endedAt: phase.endedAt };
  const ends = phase.type === 'filling' ? phase.ends : [];
  const total = countBehind([], ends);
  return { ...begun, state: 'running', records: total - countBehind(positions, ends), total };
}
