import { types } from 'node:util';
import { refuseAndGoOn } from '@tradewind/messages/refusals.ts';
import { classOf } from './isolation.ts';

/**
 * Refuses an initial state that holds a function or an object of a class. Either can keep data where no copy reaches it, and
 * all instances of the aggregate would share that data.
 * @throws CodedError `declaration-invalid`
 */
export function checkInitial({ name, initial }: { name: string; initial: unknown }): void {
  const shared = findShared(initial, 'initial', new Set());
  if (shared)
    refuseAndGoOn(
      `the aggregate ${name} has ${shared}, which every ${name} would share: use plain objects, lists, Sets, Maps and Dates`,
    );
}

function findShared(value: unknown, place: string, seen: Set<object>): string | undefined {
  if (typeof value === 'function') return `a function at ${place}`;
  if (typeof value !== 'object' || value === null || seen.has(value) || types.isTypedArray(value)) return undefined;
  if (!['Object', 'Array', 'Set', 'Map', 'Date'].includes(classOf(value)))
    return `an object of the class ${classOf(value)} at ${place}`;
  seen.add(value);
  if (types.isSet(value) || types.isMap(value)) return findShared([...value], place, seen);
  const placeOf = (field: string) => (Array.isArray(value) ? place : `${place}.${field}`);
  return Object.entries(value)
    .map(([field, item]) => findShared(item, placeOf(field), seen))
    .find(Boolean);
}
