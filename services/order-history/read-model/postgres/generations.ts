import { neverRebuilt } from '@tradewind/views/rebuild/state.ts';
import type { GenerationName, Generations, GenerationSize, StoredRebuildState } from '../generations.ts';
import type { Database, Session } from './database.ts';
import { openCandidateBuild } from './candidate-build.ts';
import type { Schema } from './statements.ts';

/**
 * The key of the advisory lock whose holder builds the candidate. The number is arbitrary, but the same in every
 * process.
 */
const REBUILD_LOCK = 4_207_198_114;

const schemas: Record<GenerationName, Schema | 'retired'> = { live: 'live', candidate: 'next', retired: 'retired' };

/** Creates the generations in PostgreSQL, each in a schema of its own: `live`, `next`, `retired`. */
export function postgresGenerations(database: Database): Generations {
  const { query } = database;
  return {
    async loadState() {
      const [row] = await query<StoredRebuildState & Record<string, unknown>>('select revision, state from rebuild');
      if (!row) throw new Error('the table "rebuild" has lost its row');
      return row;
    },
    saveState: async (state, revision) => (await query(SAVE_STATE, [JSON.stringify(state), revision])).length > 0,
    async list() {
      const present = new Set(
        (await query<{ name: string }>('select nspname as name from pg_namespace')).map(({ name }) => name),
      );
      const names = (Object.keys(schemas) as GenerationName[]).filter((name) => present.has(schemas[name]));
      return (await Promise.all(names.map((name) => loadSize(database, name)))).flat();
    },
    dropRetired: async () => void (await query('drop schema if exists retired cascade')),
    clear: async () => void (await query(CLEAR)),
    async claim() {
      const session = await database.session();
      try {
        const [row] = await session.query<{ locked: boolean }>('select pg_try_advisory_lock($1) as locked', [
          REBUILD_LOCK,
        ]);
        if (row?.locked) return await openCandidateBuild(session, await database.session());
        await session.close();
        return undefined;
      } catch (error) {
        await session.close();
        throw error;
      }
    },
  };
}

/**
 * The statement that saves the rebuild's state. Its commit waits for the disk, because a client is told that the
 * request is stored.
 */
const SAVE_STATE = `
  with durably as (select set_config('synchronous_commit', 'on', true))
  update rebuild set state = $1, revision = revision + 1 from durably where revision = $2 returning revision`;

/** The statements of `clear`. They are sent together, so they are one transaction. */
const CLEAR = `
  set local synchronous_commit = on;
  drop schema if exists next, retired cascade;
  truncate live.positions, live.orders, live.audit, live.tally;
  update rebuild set state = '${JSON.stringify(neverRebuilt)}', revision = revision + 1`;

/** Counts a generation's size, and tolerates that it is dropped meanwhile. */
async function loadSize({ query }: Pick<Session, 'query'>, name: GenerationName): Promise<GenerationSize[]> {
  const schema = schemas[name];
  try {
    const [row] = await query<{ orders: number; records: number }>(`
      select coalesce((select sum(count) from ${schema}.tally where name like 'order:%'), 0)::bigint as orders,
        coalesce((select sum(next) from ${schema}.positions), 0)::bigint as records`);
    return row ? [{ name, ...row }] : [];
  } catch (error) {
    if (isMissing(error)) return [];
    throw error;
  }
}

const MISSING_SQLSTATES = new Set(['42P01', '3F000']);

function isMissing(error: unknown): boolean {
  return MISSING_SQLSTATES.has((error as { code?: string }).code ?? '');
}
