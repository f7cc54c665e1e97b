import { setTimeout as sleep } from 'node:timers/promises';
import { databaseOf } from '@tradewind/chassis/postgres/hosts.ts';
import type { RunningSystem } from '@tradewind/run/serve/run-system.ts';
import { Bed } from '../../bed/bed.ts';
import { startPgBouncer } from '../../bed/proxies.ts';
import { sql } from '../../harness/database.ts';
import { OneDatabaseBed } from '../../harness/one-database.ts';
import { waitUntil } from '../../harness/wait-until.ts';
import { archiveSystem, submitPaper } from '../../systems/sample-archive.ts';
import { SilencingProxy, type Cut } from './proxy.ts';

const POOLER = { auth_type: 'any', default_pool_size: 6 };

export interface Setting {
  isolation: string;
  isPooled: boolean;
}

export interface Case extends Setting {
  /** The statement at which the first process falls silent, as `toShape` writes it. */
  statement: string;
  cut: 'after' | 'within';
}

/** How long the manual lets a lock outlive its holder's last word. */
const LOCKS_END_MS = { after: 8_000, within: 30_000 };
const SLACK_MS = 3_000;
/** The second process also waits for leases and for commands to come again, on a busy machine. */
const GOES_ON_WITHIN_MS = 60_000;
const ENV = { PERSONAL_KEYS_IN_DATABASE: 'true', DATABASE_CONNECTIONS: '3', STEP_TIMEOUT_MS: '60000' };

/** Writes a statement without what differs between runs. */
function toShape(statement: string): string {
  return statement
    .replaceAll(/[0-9a-f]{32}|\d+/g, '0')
    .replaceAll(/\s+/g, ' ')
    .trim();
}

/** Lists the statements that a process sends from its first start until it has done some work. */
export async function listStatements(setting: Setting): Promise<string[]> {
  const shapes = new Set<string>();
  await onStage(
    setting,
    (statement) => void shapes.add(toShape(statement)),
    ({ work }) => work,
  );
  return [...shapes].sort();
}

/**
 * Silences one process at a statement, while a second one must start and work.
 * @returns false if the process has not sent the statement this time
 * @throws if a lock stays, if the second process does not go on, or if the ledger does not hold afterwards
 */
export function play({ statement, cut, ...setting }: Case): Promise<boolean> {
  const isDue: Cut = (sent) => (toShape(sent) === statement ? cut : undefined);
  return onStage(setting, isDue, async ({ bed, proxy, work, serveOther }) => {
    const isCut = await Promise.race([proxy.silence.then(() => true), work.then(() => false)]);
    if (!isCut) return false;
    const goesOn = async () => {
      const other = await serveOther();
      bed.forgetToken();
      return submitPaper(askAt(bed, other), 'second', GOES_ON_WITHIN_MS);
    };
    await Promise.all([expectLocksToEnd(bed.url, LOCKS_END_MS[cut] + SLACK_MS), goesOn()]);
    proxy.heal();
    // The first process may have been cut off in its start, which then fails.
    await work.catch(() => undefined);
    const { holds, inFlight } = await bed.checkLedger(archiveSystem);
    if (!holds || inFlight > 0) throw new Error('the ledger does not hold');
    return true;
  });
}

interface Stage {
  bed: OneDatabaseBed;
  proxy: SilencingProxy;
  /** The start and the work of the process behind the proxy. */
  work: Promise<unknown>;
  serveOther(): Promise<RunningSystem>;
}

async function onStage<Result>({ isolation, isPooled }: Setting, cut: Cut, act: (stage: Stage) => Promise<Result>) {
  const bed = await OneDatabaseBed.open();
  await sql(bed.url, `alter database ${databaseOf(bed.url)} set default_transaction_isolation = '${isolation}'`);
  const [proxy, relay] = [new SilencingProxy(cut), new SilencingProxy(() => undefined)];
  const programs = new Bed('pooler');
  const pooled = isPooled ? await startPgBouncer(programs, await relay.before(bed.url), POOLER) : undefined;
  const serve = (url: string, direct: string) =>
    bed.serve(archiveSystem, { ...ENV, DATABASE_URL: url, ...(pooled && { DATABASE_DIRECT_URL: direct }) });
  const started = [serve(await proxy.before(pooled ?? bed.url), await proxy.before(bed.url))] as const;
  const others: Promise<RunningSystem>[] = [];
  const work = started[0].then(async (running) => {
    await submitPaper(askAt(bed, running), 'first', 2 * GOES_ON_WITHIN_MS);
    await running.health.unreadyReasons();
  });
  const serveOther = () => (others[0] = serve(pooled ?? bed.url, bed.url));
  try {
    return await act({ bed, proxy, work, serveOther });
  } finally {
    proxy.heal();
    await Promise.allSettled([work, ...others]);
    await Promise.allSettled([...started, ...others].map(async (each) => (await each).stop()));
    await programs.close();
    await bed.close();
    for (const each of [proxy, relay]) each.close();
  }
}

const askAt = (bed: OneDatabaseBed, running: RunningSystem) => bed.request.bind(bed, running);

/** Waits until no session that has been silent from now on holds a lock, besides the one on its own transaction's number. */
async function expectLocksToEnd(url: string, withinMs: number): Promise<void> {
  await sleep(200);
  const [now] = await sql<{ at: string }>(url, 'select now()::text as at');
  const holders = `
    select distinct state, locktype, left(query, 80) as query from pg_locks join pg_stat_activity using (pid)
    where datname = current_database() and backend_type = 'client backend' and granted and locktype <> 'virtualxid'
      and state_change < '${now?.at}'`;
  let left: object[] = [];
  const areGone = async () => (left = await sql(url, holders)).length === 0;
  await waitUntil('the locks end', areGone, { withinMs, everyMs: 500 }).catch((cause: unknown) => {
    throw new Error(`locks outlive their silent holder: ${JSON.stringify(left)}`, { cause });
  });
}
