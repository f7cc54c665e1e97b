import { LAST_REVISION } from '../levels/revision.ts';
import { storeErrors, type Level, type LevelChange } from '../port.ts';
import { storableJson } from '../storable.ts';
import { compareNames } from './compare-names.ts';
import { deepFreeze } from './deep-freeze.ts';
import type { DurableState } from './durable.ts';

const AMOUNTS = ['free', 'held', 'spent'] as const;

/**
 * Returns the levels that result from these changes.
 * @throws CodedError `stream-conflict` · `level-short` · `event-invalid`
 */
export function changeLevels({ levels }: DurableState, changes: readonly LevelChange[]): Level[] {
  const moved = changes.filter(({ name, expected, below = Infinity }) => {
    const { revision = 0, free = 0 } = levels.get(name) ?? {};
    return (expected !== 'any' && expected !== revision) || free >= below;
  });
  if (moved.length > 0)
    throw storeErrors.error('stream-conflict', `changed meanwhile: ${moved.map(({ name }) => name).join(', ')}`);
  const after = changes.filter(hasEffect).map((change) => changeLevel(levels.get(change.name), change));
  const short = after.filter((level) => !level || AMOUNTS.some((amount) => level[amount] < 0));
  if (short.length > 0) throw storeErrors.error('level-short');
  return after.flatMap((level) => level ?? []);
}

function hasEffect({ data, ...change }: LevelChange): boolean {
  return data !== undefined || AMOUNTS.some((amount) => change[amount] !== undefined);
}

/**
 * Applies one change to a level.
 * @returns undefined if there is no such level, and the change creates none
 */
function changeLevel(before: Level | undefined, { name, data, ...by }: LevelChange): Level | undefined {
  if (!before && data === undefined) return undefined;
  const { revision, ...kept } = before ?? { revision: 0, free: 0, held: 0, spent: 0 };
  const { free = 0, held = 0, spent = 0 } = by;
  return deepFreeze<Level>({
    name,
    revision: (revision % LAST_REVISION) + 1,
    free: kept.free + free,
    held: kept.held + held,
    spent: kept.spent + spent,
    data: data === undefined ? before?.data : JSON.parse(storableJson(data, 'level')),
  });
}

export function listLevels({ levels }: DurableState, prefix: string, after: string, limit: number): Level[] {
  return [...levels.values()]
    .filter(({ name }) => name.startsWith(prefix) && name > after)
    .sort((a, b) => compareNames(a.name, b.name))
    .slice(0, limit);
}
