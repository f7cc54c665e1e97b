import type { z } from 'zod';
import type { RebuildState } from '../rebuild/state.ts';
import { conditionOf } from './condition.ts';
import type { Gap } from './gap.ts';
import { findBuildGaps, gapsOfDropped } from './gaps.ts';
import { findOldestUnread } from './positions.ts';
import type { ReadModel, StoredReadModel } from './read-model.ts';
import type { viewQuery, ViewStatus } from './schemas.ts';

/** Says how far a view or a projection is, and which events its rows lack. */
export async function describeStatus(
  model: ReadModel,
  stored: StoredReadModel,
  { brief, dated, countUpTo }: z.infer<typeof viewQuery>,
): Promise<ViewStatus> {
  const { service, declared, parking } = model;
  const [rebuild, generations, unread, writerGaps, standing] = await Promise.all([
    describeRebuild(stored),
    brief === 'true' ? [] : stored.listGenerations(countUpTo),
    stored.listUnread(),
    findWriterGaps(model, stored),
    parking.lot.standing(parking.group),
  ]);
  const { records: parked, dropped } = standing;
  const behind = unread.reduce((sum, { committed, next }) => sum + next - committed, 0);
  const oldest = dated === 'true' ? await findOldestUnread(model.log, unread) : undefined;
  const gaps = [...writerGaps, ...gapsOfDropped(parking.group, dropped)];
  return {
    service,
    name: declared.name,
    version: declared.version,
    group: parking.group,
    behind,
    ...(oldest !== undefined && { behindSince: new Date(oldest).toISOString() }),
    condition: conditionOf({ isBuilt: stored.isReadable, gaps: writerGaps, parked, dropped: dropped.length, behind }),
    rebuild,
    generations,
    ...(gaps.length > 0 && { gaps }),
  };
}

async function findWriterGaps(model: ReadModel, stored: StoredReadModel): Promise<Gap[]> {
  const unfinished = await stored.findUnfinished();
  if (unfinished) return [unfinished];
  return stored.build ? findBuildGaps(model, stored.build) : [];
}

export async function describeRebuild(stored: StoredReadModel): Promise<ViewStatus['rebuild']> {
  const error = await stored.findRebuildError?.();
  return toRebuildBody({ ...stored.rebuild, ...(error && { error }) });
}

/** Returns a rebuild's state as the routes show it. */
export function toRebuildBody(rebuild: RebuildState): ViewStatus['rebuild'] {
  const { state, records, total, startedAt, endedAt, error, comparison } = rebuild;
  return {
    state,
    records,
    total,
    ...(error && { error }),
    ...(comparison && { comparison }),
    ...(startedAt !== undefined && { startedAt: new Date(startedAt).toISOString() }),
    ...(endedAt !== undefined && { endedAt: new Date(endedAt).toISOString() }),
  };
}
