import { hashOfKey } from '@tradewind/log/partition.ts';
import { PARAMETERS, type Parameter } from './group-sql.ts';
import { lockKeys } from './lock-keys.ts';
import type { PreparedAppend } from './prepare.ts';

/** An append that overlaps others takes a lock for each event, and the server has room for only some thousands. */
const MAX_OVERLAPPING_EVENTS = 256;

/** Returns the values of one store's parameters, in their order. */
export function createGroupParameters(group: PreparedAppend[], now: number): unknown[] {
  const { streams, expected, owners, locked, envelopes, eventWrites, eventPlaces, keyHashes } = toColumns(group);
  const locks = lockKeys(locked);
  const values: Record<Parameter, unknown> = {
    // A null among the locks lets the group overlap others in a store that holds its topic.
    locks: numbers(envelopes.length <= MAX_OVERLAPPING_EVENTS ? ['null', ...locks] : locks),
    appends: group.length,
    streams: texts(streams),
    expected: numbers(expected),
    owners: numbers(owners),
    messages: listWithOwners(group, ({ inbox }) => (inbox === undefined ? [] : [inbox])),
    replies: listWithOwners(group, ({ response }) => (response === undefined ? [] : [response])),
    changes: listWithOwners(group, ({ levels }) => levels),
    envelopes: envelopes.length > 0 ? envelopes.join('\n') : null,
    eventWrites: numbers(eventWrites),
    eventPlaces: numbers(eventPlaces),
    keyHashes: numbers(keyHashes),
    timings: listWithOwners(group, ({ timers }) => timers),
    outgoing: listWithOwners(group, ({ isQueued, tasks }) => (isQueued ? [] : tasks.map(({ line }) => line))),
    now,
  };
  return PARAMETERS.map((name) => values[name]);
}

/** Lists the writes and the events of a group, with an array for each of their fields. */
function toColumns(group: PreparedAppend[]) {
  const columns = {
    locked: [] as string[],
    streams: [] as string[],
    expected: [] as (number | 'null')[],
    owners: [] as number[],
    envelopes: [] as string[],
    eventWrites: [] as number[],
    eventPlaces: [] as number[],
    keyHashes: [] as number[],
  };
  group.forEach(({ locked, writes }, at) => {
    for (const name of locked) columns.locked.push(name);
    for (const { stream, expected, events } of writes) {
      const write = columns.streams.push(stream);
      columns.expected.push(expected ?? 'null');
      columns.owners.push(at + 1);
      events.forEach(({ json, event }, place) => {
        columns.envelopes.push(json);
        columns.eventWrites.push(write);
        columns.eventPlaces.push(place + 1);
        columns.keyHashes.push(hashOfKey(event.partitionkey));
      });
    }
  });
  return columns;
}

/** Formats an array for PostgreSQL directly, since the driver would inspect and quote each element. */
function numbers(list: (number | 'null')[]): string {
  return `{${list.join(',')}}`;
}

function texts(list: string[]): string {
  return list.length > 0 ? `{"${list.map((text) => text.replaceAll(/["\\]/g, '\\$&')).join('","')}"}` : '{}';
}

/**
 * Collects one kind of JSON object, such as timers, from all appends of a group. Each object gets the field `owner`:
 * the index of its append in the group, counted from 1.
 */
function listWithOwners(group: PreparedAppend[], part: (append: PreparedAppend) => string[]): string | null {
  const items: string[] = [];
  group.forEach((append, at) => {
    for (const json of part(append)) items.push(`{"owner":${at + 1},${json.slice(1)}`);
  });
  return items.length > 0 ? `[${items.join(',')}]` : null;
}
