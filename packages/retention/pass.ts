import { timesOf } from '@tradewind/declaration/retention/period.ts';
import { horizonLevel } from '@tradewind/event-store/horizon.ts';
import { compareNames } from '@tradewind/event-store/memory/compare-names.ts';
import { storeErrors } from '@tradewind/event-store/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { findBlockers, findLongerPeriods, findLingering, type Blocker } from './blockers.ts';
import { cutLog, findCutOf } from './cut-log.ts';
import { openKeepers, type ServiceCounts, type RetentionJob, type Keeper, type Pass } from './job.ts';
import { PassLease, type Lease } from './lease.ts';
import { StoreSearch } from './search-store.ts';

/** After each batch, a pass rests for as long as the batch took, and at most this long. */
const LONGEST_REST_MS = 200;

const ANOTHER_PASS: Blocker = { since: 0, why: 'Another pass is running.' };

export interface PassOptions {
  /** Counts, and changes nothing. */
  dryRun?: boolean | undefined;
  /** Looks at all old events again, as is needed soon after `closed` has changed. */
  whole?: boolean | undefined;
  /** Does nothing if another process has just made a pass. */
  ifDue?: boolean;
}

export interface PassReport {
  /** The time before which data goes, in epoch milliseconds. Blockers keep it earlier than the retention allows. */
  horizon: number;
  blockers: Blocker[];
  services: ServiceCounts[];
}

/**
 * Deletes what has expired. It may be killed at any point, and run again.
 * @throws the signal's reason · CodedError of a port
 */
export async function runPass(job: RetentionJob, options: PassOptions = {}): Promise<PassReport> {
  const [{ clock }, { periodMs, passMs }] = [job.runtime, timesOf(job.system.retention)];
  const [keepers, startedAt] = [await openKeepers(job), Math.floor(clock.now())];
  const idle: PassReport = {
    horizon: startedAt - periodMs,
    blockers: [],
    services: keepers.map(({ counts }) => counts),
  };
  const [first] = keepers.toSorted((a, b) => compareNames(a.service, b.service));
  if (!first || !(await hasOldData(keepers, idle.horizon))) return idle;

  const lease = new PassLease(first.store, clock, passMs);
  const last = await lease.read();
  if (options.ifDue && (Math.abs(startedAt - last.passedAt) < passMs || last.until > startedAt)) return idle;
  const blockers = await listBlockers(job, keepers, last, options);
  const report = { ...idle, ...holdBack(idle.horizon, blockers, passMs) };
  if (report.horizon <= 0) return report;

  const isOld = ({ time }: Envelope) => Date.parse(time) < report.horizon - passMs;
  const pass = { ...job, keepers, horizon: report.horizon, isOld };
  if (options.dryRun) return preview({ ...pass, rest: createRest(job, report) }).then(() => report);
  return lease
    .hold()
    .then(() => expire({ ...pass, rest: createRest(job, report, lease) }, options))
    .then(() => lease.release(startedAt, report.blockers))
    .then(
      () => report,
      (error: unknown) => {
        if (!storeErrors.is(error, 'stream-conflict')) throw error;
        return options.ifDue ? idle : { ...report, horizon: 0, blockers: [ANOTHER_PASS] };
      },
    );
}

async function listBlockers(
  job: RetentionJob,
  keepers: Keeper[],
  last: Lease,
  { dryRun }: PassOptions,
): Promise<Blocker[]> {
  const now = job.runtime.clock.now();
  if (!dryRun && last.until > now) return [ANOTHER_PASS];
  const found = [...(dryRun ? [] : await findLongerPeriods(job, keepers)), ...(await findBlockers(job, keepers))];
  return [...found, ...findLingering(last.blockers, found, now, timesOf(job.system.retention).youngMs)];
}

/** Moves a horizon back to before what is still needed, by a margin for clocks that differ. */
function holdBack(horizon: number, all: Blocker[], marginMs: number): Omit<PassReport, 'services'> {
  const blockers = all.filter(({ since }) => since - marginMs < horizon).sort((a, b) => a.since - b.since);
  return { blockers, horizon: Math.max(0, Math.min(horizon, ...blockers.map(({ since }) => since - marginMs))) };
}

/** Until some data is old, a pass writes nothing, and an earlier release can still run on the stores. */
async function hasOldData(keepers: Keeper[], horizon: number): Promise<boolean> {
  for (const { store } of keepers) {
    if ((await horizonLevel.read(store)).revision > 0) return true;
    const oldest = await store.readAll(0, 1, { inBackground: true });
    if (oldest.some(({ event }) => Date.parse(event.time) < horizon)) return true;
  }
  return false;
}

/** Every service has its new horizon before any receipt goes, and the log is cut before any stream goes. */
async function expire(pass: Pass, { whole }: PassOptions): Promise<void> {
  for (const keeper of pass.keepers) await cutLog(pass, keeper);
  // A service comes after those that it sends commands to. Its sagas must go first, since their aggregates wait for them.
  const searches = pass.keepers.toReversed().map((keeper) => new StoreSearch(pass, keeper));
  for (const search of searches) await search.scan();
  for (const search of searches) await search.sweep(whole);
}

async function preview(pass: Pass): Promise<void> {
  for (const keeper of pass.keepers) {
    keeper.counts.records = (await findCutOf(pass, keeper)).records;
    await new StoreSearch(pass, keeper).preview();
  }
}

function createRest(
  { runtime: { clock }, signal, onProgress }: RetentionJob,
  report: PassReport,
  lease?: PassLease,
): Pass['rest'] {
  let since = clock.elapsed();
  return async () => {
    onProgress?.(report.services);
    await clock.sleep(Math.min(LONGEST_REST_MS, clock.elapsed() - since), signal);
    signal?.throwIfAborted();
    await lease?.hold();
    since = clock.elapsed();
  };
}
