import { schemaNamed } from '@tradewind/chassis/postgres/schema.ts';
import { tableErrors } from '../errors.ts';
import type { Progress } from '../port.ts';
import type { StoredState } from '../projection/state.ts';
import type { Ask } from './ask.ts';
import { postgresKept } from './kept-events.ts';
import type { Migration } from './migrating/files.ts';

/** Returns the schema of our own tables beside the user's. */
export function progressSchemaOf(url: string): string {
  return schemaNamed(url, 'projections');
}

/** Returns the tables of that schema that the fence guards. */
export function progressTablesIn(schema: string): string[] {
  return ['states', 'streams', 'erasures', 'kept'].map((name) => `${schema}.${name}`);
}

/** Returns the migrations of that schema. Their names begin with a slash, as no name of the user's files does. */
export function progressMigrations(schema: string): Migration[] {
  const first = `
    create table ${schema}.states (projection text primary key, revision bigint not null, state json not null);
    create table ${schema}.streams (projection text, stream text collate "C", version int not null, primary key (projection, stream));
    create table ${schema}.erasures (projection text, subject text collate "C", remnants text[], primary key (projection, subject))`;
  return [['/001_progress', first]];
}

export function postgresProgress(ask: Ask, schema: string, projection: string): Progress {
  const select = `select revision::float8, state from ${schema}.states where projection = $1`;
  const read = async (name: string, text: string) => (await ask<StoredState>({ name, text }, projection))[0];
  const run = async (text: string, ...values: unknown[]) => void (await ask(text, projection, ...values));
  return {
    kept: postgresKept(ask, schema, projection),
    async lockOthers() {
      await ask(`lock table ${schema}.states in exclusive mode`);
      return ask(`select projection as name, state from ${schema}.states where projection <> $1`, projection);
    },
    create: (state) => run(`insert into ${schema}.states values ($1, 0, $2) on conflict do nothing`, state),
    read: () => read('projection-read', select),
    async lock() {
      const stored = await read('projection-lock', `${select} for update`);
      if (!stored) throw tableErrors.error('tables-unavailable', `the projection ${projection} has no stored state`);
      return stored;
    },
    save: (state, streams = new Map()) =>
      run(
        `with saved as (update ${schema}.states set revision = revision + 1, state = $2 where projection = $1),
           expired as (delete from ${schema}.streams where projection = $1 and stream = any($5))
        insert into ${schema}.streams select $1, * from unnest($3::text[], $4::int[]) as s(stream, version) where version > 0
        on conflict (projection, stream) do update set version = excluded.version`,
        state,
        [...streams.keys()],
        [...streams.values()],
        [...streams.keys()].filter((stream) => streams.get(stream) === 0),
      ),
    async versionsOf(streams) {
      const text = `select stream, version from ${schema}.streams where projection = $1 and stream = any($2)`;
      const rows = await ask<{ stream: string; version: number }>(text, projection, streams);
      return new Map(rows.map(({ stream, version }) => [stream, version]));
    },
    async erasedAmong(subjects) {
      const text = `select subject from ${schema}.erasures where projection = $1 and subject = any($2)`;
      const rows = subjects.length > 0 ? await ask<{ subject: string }>(text, projection, subjects) : [];
      return new Set(rows.map(({ subject }) => subject));
    },
    addErasure: (subject) => run(`insert into ${schema}.erasures values ($1, $2) on conflict do nothing`, subject),
    noteRemnants: (subject, columns) =>
      run(`update ${schema}.erasures set remnants = $3 where projection = $1 and subject = $2`, subject, columns),
    reset: () =>
      run(`
        with cleared as (update ${schema}.erasures set remnants = null where projection = $1 and remnants is not null),
          dropped as (delete from ${schema}.kept where projection = $1)
        delete from ${schema}.streams where projection = $1`),
  };
}
