import type { Removing, Removal } from '../port.ts';
import { storableMessageJson } from '../storable.ts';
import type { Database } from './database.ts';
import { lockKeys } from './prepare.ts';

const REMOVE = { name: 'remove-streams', text: 'select remove_streams($1, $2, $3, $4, $5, $6, $7)' };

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

/** @param noticed is called after the commit of a notice. */
export function postgresRemoval(database: Database, noticed: () => void): Removing {
  const columnsOf = (places: Removal['streams']) =>
    [places.map(({ stream }) => stream), places.map(({ version }) => version)] as const;
  return {
    async remove({ streams, leavesTombstones = false, levels = [], notice }) {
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
    lastPositionOf: async (places) =>
      (await database.query<{ position: number }>(LAST_POSITION, [...columnsOf(places)]))[0]?.position ?? 0,
  };
}
