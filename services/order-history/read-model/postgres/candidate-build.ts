import type { RebuildState } from '../comparison.ts';
import { rebuildErrors } from '@tradewind/views/rebuild/errors.ts';
import type { StoredRebuildState, CandidateBuild } from '../generations.ts';
import type { Position } from '../projection.ts';
import type { Session } from './database.ts';
import { compareDigests, createDigests, DROP_DIGESTS, refreshDigests } from './digests.ts';
import { postgresProjection } from './projection.ts';
import { StaleDigests } from './stale-digests.ts';

/** Most records that the candidate may catch up with while live consumers are blocked. */
const MAX_RECORDS_UNDER_LOCK = 2_000;

const TABLES = `
  create schema next;
  create table next.positions (like live.positions including all);
  create table next.orders (like live.orders including all excluding indexes, primary key (order_id)) with (fillfactor = 85);
  create table next.audit (like live.audit including all);
  create table next.tally (like live.tally including all)`;

/** Indexes that the candidate still lacks. Only readers need them, so they are built after it is filled. */
const MISSING_INDEXES = `
  select replace(indexdef, ' ON live.', ' ON next.') as create from pg_indexes as live where schemaname = 'live'
  and not exists (select from pg_indexes where schemaname = 'next' and indexname = live.indexname)`;

/**
 * Lowers the fill factor. Past orders are packed densely, but new rows need free space in their pages, since their
 * sagas update them.
 */
const LEAVE_ROOM = 'alter table next.orders set (fillfactor = 60)';

const SWITCH =
  'drop schema if exists retired cascade; alter schema live rename to retired; alter schema next rename to live';

/**
 * Opens a build of the candidate in the schema `next`. All writes use the connection that holds the lock, so a process
 * that loses the lock can no longer write.
 * @param aside another connection, which makes the digests of the live generation while the candidate is filled.
 */
export async function openCandidateBuild(session: Session, aside: Session): Promise<CandidateBuild> {
  const touched = new StaleDigests();
  const projection = postgresProjection(session, 'next');
  let summing = Promise.resolve();

  return {
    ...projection,
    async apply(changes, advance) {
      await projection.apply(changes, advance);
      touched.markStale(changes.audit, advance);
    },
    async prepare() {
      await inTransaction(session, () => prepare(session));
      touched.begin((await loadPositions(session)).live);
      summing = createDigests(aside, 'live');
      summing.catch(() => undefined);
    },
    positions: () => loadPositions(session),
    async compare() {
      for (const index of await session.query<{ create: string }>(MISSING_INDEXES)) await session.query(index.create);
      await session.query(LEAVE_ROOM);
      await summing;
      if (!touched.trackAll()) await createDigests(session, 'next');
      await refreshDigests(session, touched.take());
    },
    switchOver: (catchUp, judge) =>
      inTransaction(session, async () => {
        await session.query('lock table live.positions in exclusive mode');
        const { candidate, live } = await loadPositions(session);
        if (sumPositions(live) - sumPositions(candidate) > MAX_RECORDS_UNDER_LOCK) return undefined;
        await catchUp(live);
        if (!haveSamePositions(await loadPositions(session))) return undefined;
        await refreshDigests(session, touched.take());
        const state = judge(await lockState(session), await compareDigests(session));
        if (state.state === 'done') await session.query(`${DROP_DIGESTS}; ${SWITCH}`);
        return saveState(session, state);
      }),
    async discard(ended) {
      await summing.catch(() => undefined);
      await inTransaction(session, async () => {
        await session.query('drop schema if exists next cascade');
        await saveState(session, ended(await lockState(session)));
      });
    },
    async release() {
      await Promise.all([aside.close(), session.close()]);
    },
  };
}

/** Runs `work` in one transaction, whose commit waits for the disk. */
async function inTransaction<Result>({ query }: Session, work: () => Promise<Result>): Promise<Result> {
  await query('begin; set local synchronous_commit = on');
  try {
    const result = await work();
    await query('commit');
    return result;
  } catch (error) {
    await query('rollback').catch(() => undefined);
    throw error;
  }
}

async function prepare(session: Session): Promise<void> {
  const { query } = session;
  const state = await lockState(session);
  if (state.from !== 'candidate') await query('drop schema if exists next cascade');
  if (state.from === 'retired') {
    if (!(await exists(session, 'retired'))) throw rebuildErrors.error('nothing-retired');
    await query('alter schema retired rename to next');
  }
  if (!(await exists(session, 'next'))) await query(TABLES);
  await query(DROP_DIGESTS);
  if (state.from !== 'candidate') await saveState(session, { ...state, from: 'candidate' });
}

async function exists({ query }: Session, schema: string): Promise<boolean> {
  return (await query('select from pg_namespace where nspname = $1', [schema])).length > 0;
}

async function loadPositions({ query }: Session): Promise<{ candidate: Position[]; live: Position[] }> {
  const of = (schema: string) =>
    query<Position & Record<string, unknown>>(
      `select topic, partition, next from ${schema}.positions order by topic, partition`,
    );
  return { candidate: await of('next'), live: await of('live') };
}

function haveSamePositions({ candidate, live }: { candidate: Position[]; live: Position[] }): boolean {
  return JSON.stringify(candidate) === JSON.stringify(live);
}

function sumPositions(positions: Position[]): number {
  return positions.reduce((all, { next }) => all + next, 0);
}

/** Reads the rebuild's state, and locks it until the transaction ends. */
async function lockState({ query }: Session): Promise<RebuildState> {
  const [row] = await query<StoredRebuildState & Record<string, unknown>>(
    'select revision, state from rebuild for update',
  );
  if (!row) throw new Error('the table "rebuild" has lost its row');
  return row.state;
}

async function saveState({ query }: Session, state: RebuildState): Promise<RebuildState> {
  await query('update rebuild set state = $1, revision = revision + 1', [JSON.stringify(state)]);
  return state;
}
