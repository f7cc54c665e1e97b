import { hashOfKey } from '@tradewind/log/partition.ts';
import { PARAMETERS, type Parameter } from './group-sql.ts';
import { lockKeys } from './lock-keys.ts';
import type { PreparedAppend } from './prepare.ts';

/** An append that overlaps others takes a lock for each event, and the server has room for only some thousands. */
const MAX_OVERLAPPING_EVENTS = 256;

/** Returns the values of one store's parameters, in their order. */
export function createGroupParameters(group: PreparedAppend[], now: number): unknown[] {
  const writes = group.flatMap((append) => append.writes);
  const events = writes.flatMap((write) => write.events);
  const locks = lockKeys(group.flatMap((append) => append.locked));
  const values: Record<Parameter, unknown> = {
    // A null among the locks lets the group overlap others in a store that holds its topic.
    locks: numbers(events.length <= MAX_OVERLAPPING_EVENTS ? ['null', ...locks] : locks),
    appends: group.length,
    streams: writes.map(({ stream }) => stream),
    expected: numbers(writes.map(({ expected }) => expected ?? 'null')),
    owners: numbers(group.flatMap((append, at) => append.writes.map(() => at + 1))),
    messages: listWithOwners(group, ({ inbox }) => (inbox === undefined ? [] : [inbox])),
    replies: listWithOwners(group, ({ response }) => (response === undefined ? [] : [response])),
    changes: listWithOwners(group, ({ levels }) => levels),
    envelopes: events.length > 0 ? events.map(({ json }) => json).join('\n') : null,
    eventWrites: numbers(writes.flatMap((write, at) => write.events.map(() => at + 1))),
    eventPlaces: numbers(writes.flatMap((write) => write.events.map((_, place) => place + 1))),
    keyHashes: numbers(events.map(({ event }) => hashOfKey(event.partitionkey))),
    timings: listWithOwners(group, ({ timers }) => timers),
    outgoing: listWithOwners(group, ({ isQueued, tasks }) => (isQueued ? [] : tasks.map(({ line }) => line))),
    now,
  };
  return PARAMETERS.map((name) => values[name]);
}

/** Formats an array for PostgreSQL directly, since the driver would inspect and quote each element. */
function numbers(list: (number | 'null')[]): string {
  return `{${list.join(',')}}`;
}

/**
 * Collects one kind of JSON object, such as timers, from all appends of a group. Each object gets the field `owner`:
 * the index of its append in the group, counted from 1.
 */
function listWithOwners(group: PreparedAppend[], part: (append: PreparedAppend) => string[]): string | null {
  const items = group.flatMap((append, at) => part(append).map((json) => `{"owner":${at + 1},${json.slice(1)}`));
  return items.length > 0 ? `[${items.join(',')}]` : null;
}
