import type { Removing, Removal, StoreClock } from '../port.ts';
import { storableMessageJson } from '../storable.ts';
import type { Database } from './database.ts';
import { lockKeys } from './lock-keys.ts';

const REMOVE = { name: 'remove-streams', text: 'select remove_streams($1, $2, $3, $4, $5, $6, $7)' };
/** Every process removes levels, also in a store whose own migrations have made `snapshots` a view, where `remove_streams` fails. */
const REMOVE_LEVELS = { name: 'remove-levels', text: 'delete from levels where name = any ($1::text[])' };

export const FIND_TOMBSTONES = {
  name: 'find-tombstones',
  text: 'select stream from unnest($1::text[]) as stream where (select true from tombstones where digest = tombstone_of(stream))',
};

const LAST_POSITION = {
  name: 'last-position',
  text: `
    select coalesce(max((select position from events e where e.stream = w.stream and e.version = w.version)), 0)::float8 as position
    from unnest($1::text[], $2::int[]) as w(stream, version)`,
};

const READ_CLOCK = {
  name: 'read-clock',
  text: 'select floor(extract(epoch from clock_timestamp()) * 1000)::float8 as now',
};

const STORED_TIMES = {
  name: 'stored-times',
  text: `
    select (select floor(extract(epoch from at) * 1000)::float8 from events e where e.stream = w.stream and e.version = w.version) as at
    from unnest($1::text[], $2::int[]) with ordinality as w(stream, version, k) order by w.k`,
};

/** @param noticed is called after the commit of a notice. */
export function postgresRemoval(database: Database, noticed: () => void): Removing & StoreClock {
  const columnsOf = (places: Removal['streams']) =>
    [places.map(({ stream }) => stream), places.map(({ version }) => version)] as const;
  return {
    async remove({ streams, leavesTombstones = false, levels = [], notice }) {
      if (streams.length === 0 && !notice) return void (await database.query(REMOVE_LEVELS, [levels]));
      const [names, versions] = columnsOf(streams);
      const event = notice && storableMessageJson(notice.event, notice.event.type);
      await database.query(REMOVE, [
        lockKeys(names),
        names,
        versions,
        leavesTombstones,
        levels,
        notice?.stream ?? null,
        event ?? null,
      ]);
      if (notice) noticed();
    },
    findTombstones: async (streams) =>
      (await database.query<{ stream: string }>(FIND_TOMBSTONES, [streams])).map(({ stream }) => stream),
    readClock: async () => (await database.query<{ now: number }>(READ_CLOCK, []))[0]?.now ?? 0,
    findStoredTimes: async (places) =>
      (await database.query<{ at: number | null }>(STORED_TIMES, [...columnsOf(places)])).map(
        ({ at }) => at ?? undefined,
      ),
    lastPositionOf: async (places) =>
      (await database.query<{ position: number }>(LAST_POSITION, [...columnsOf(places)]))[0]?.position ?? 0,
  };
}
