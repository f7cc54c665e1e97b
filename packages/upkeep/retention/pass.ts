import type { Share } from '@tradewind/chassis/share.ts';
import { timesOf } from '@tradewind/core/retention/period.ts';
import { readOldestTime } from '@tradewind/core/retention/runtime/progress.ts';
import { horizonLevel } from '@tradewind/event-store/horizon.ts';
import { compareNames } from '@tradewind/event-store/memory/compare-names.ts';
import { storeErrors } from '@tradewind/event-store/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { findBlockers, findLingering, type Blocker } from './blockers.ts';
import { readClocks } from './clocks.ts';
import { countCut, cutLog } from './cut-log.ts';
import type { ServiceCounts, RetentionJob, Keeper, Pass, Removed } from './job.ts';
import { openKeepers } from './keepers.ts';
import { PassLease, type Lease } from './lease.ts';
import { findLongerPeriods, findPendingPeriod } from './periods.ts';
import { addRemovedServices } from './removed-services.ts';
import { StoreSearch } from './search-store.ts';
import { latestTimeOf } from './stored-times.ts';
import { removeStrayCopies } from './stray-copies.ts';

/** After each batch, a pass rests for as long as the batch took, and at most this long. */
const LONGEST_REST_MS = 200;
/** A pass looks this often whether a release with a longer period has started. */
const PERIODS_CHECKED_EVERY_MS = 1_000;

const ANOTHER_PASS: Blocker = { since: 0, why: 'Another pass is running.' };

export interface PassOptions {
  /** Counts, and changes nothing. */
  dryRun?: boolean | undefined;
  /** Looks at all old events again, as is needed soon after `closed` has changed. */
  whole?: boolean | undefined;
  /** Ends the wait of a new or shorter period. */
  confirms?: boolean | undefined;
  /** Does nothing if another process has just made a pass. */
  ifDue?: boolean;
}

export interface PassReport {
  /** The time before which data goes, in epoch milliseconds. Blockers keep it earlier than the retention allows. */
  horizon: number;
  blockers: Blocker[];
  services: ServiceCounts[];
  /** The old data that stays, each with its cause as a sentence, and perhaps with a stream as an example. */
  left: { why: string; stream?: string }[];
  /** For a dry run: what a pass waits for before it deletes by this period. */
  waits?: string[];
}

/** Ends a pass that a blocker has overtaken. */
class HeldBack extends Error {}

/** What a pass knows once it is found to be due. `now` is the earliest of all clocks. */
interface Opening {
  keepers: Keeper[];
  now: number;
  lease: PassLease;
  last: Lease;
  removed: Removed | undefined;
}

/**
 * Deletes what has expired. It may be killed at any point, and run again.
 * @throws the signal's reason · CodedError of a port
 */
export async function runPass(job: RetentionJob, options: PassOptions = {}): Promise<PassReport> {
  const { periodMs, passMs } = timesOf(job.system.retention);
  const keepers = await openKeepers(job);
  const { now, blockers } = await readClocks(job, keepers);
  const idle: PassReport = {
    horizon: now - periodMs,
    blockers: [],
    services: keepers.map(({ counts }) => counts),
    left: [],
  };
  const heldBy = (causes: Blocker[]) => ({ ...idle, horizon: 0, blockers: causes });
  const [first] = keepers.toSorted((a, b) => compareNames(a.service, b.service));
  if (blockers.length > 0) return heldBy(blockers);
  if (!first) return idle;

  const lease = new PassLease(first.store, job.runtime.clock, passMs);
  const last = await lease.read();
  if (options.ifDue && (Math.abs(now - last.passedAt) < passMs || last.until > now)) return idle;
  const removed = await job.openRemoved?.();
  return runDuePass(job, { keepers, now, lease, last, removed }, options)
    .catch((error: unknown) => {
      if (error instanceof HeldBack) return { ...idle, blockers: [{ since: 0, why: error.message }] };
      if (!storeErrors.is(error, 'stream-conflict')) throw error;
      return options.ifDue ? idle : heldBy([ANOTHER_PASS]);
    })
    .finally(() => removed?.stop());
}

async function runDuePass(job: RetentionJob, opening: Opening, options: PassOptions): Promise<PassReport> {
  const [{ keepers, now, lease, removed }, { dryRun = false }] = [opening, options];
  const { hasWork, ...report } = await planPass(job, opening, options);
  if (!hasWork) return report;

  const { horizon } = report;
  const isOld = (event: Envelope) => latestTimeOf(event) < horizon - timesOf(job.system.retention).passMs;
  if (!dryRun) await lease.hold();
  await expire(
    { ...job, keepers, horizon, dryRun, isOld, rest: createRest(job, keepers, dryRun ? undefined : lease) },
    options,
  );
  report.left.push(
    ...keepers.flatMap(({ left }) => [...left].map(([why, { subject: stream }]) => ({ why, stream }))),
    ...((await removed?.expire({ ...job, horizon, dryRun })) ?? []).map((why) => ({ why })),
  );
  if (!dryRun)
    await lease.release(
      now,
      report.blockers,
      report.left.map(({ why }) => why),
    );
  return report;
}

/** Finds how far a pass may go. A dry run counts for its period as if that were released and in force. */
async function planPass(
  job: RetentionJob,
  opening: Opening,
  options: PassOptions,
): Promise<PassReport & { hasWork: boolean }> {
  const { keepers, now, removed } = opening;
  const { periodMs, passMs } = timesOf(job.system.retention);
  const horizon = now - periodMs;
  const ofRemoved = await addRemovedServices(job, keepers, removed?.stores ?? [], { now, horizon });
  const longer = await findLongerPeriods(job, keepers);
  const waits = longer.length > 0 ? longer : await findPendingPeriod(job, keepers, { ...options, now });
  const isDue = await hasOldData(keepers, horizon, now);
  const blockers = isDue
    ? [...(options.dryRun ? [] : waits), ...ofRemoved.blockers, ...(await listBlockers(job, opening, options))]
    : [];
  const held = holdBack(horizon, blockers, passMs);
  return {
    ...held,
    services: keepers.map(({ counts }) => counts),
    left: ofRemoved.left.map((why) => ({ why })),
    ...(options.dryRun && { waits: waits.map(({ why }) => why) }),
    // A period that waits can be taken back only while the stores have no horizon, so the former one must have work too.
    hasWork: isDue && held.horizon > 0 && (waits.length === 0 || (await hasOldData(keepers, held.horizon, now))),
  };
}

async function listBlockers(
  job: RetentionJob,
  { keepers, last, now }: Opening,
  { dryRun }: PassOptions,
): Promise<Blocker[]> {
  if (!dryRun && last.until > now) return [ANOTHER_PASS];
  // The topics of abandoned services may have readers too.
  const services = [...new Set([...job.system.services, ...keepers.map(({ declared }) => declared)])];
  const found = await findBlockers({ ...job, system: { ...job.system, services } }, keepers);
  return [...found, ...findLingering(last.blockers, found, now, timesOf(job.system.retention).youngMs)];
}

/** Moves a horizon back to before what is still needed, by a margin for clocks that differ. */
function holdBack(horizon: number, all: Blocker[], marginMs: number): Pick<PassReport, 'horizon' | 'blockers'> {
  const blockers = all.filter(({ since }) => since - marginMs < horizon).sort((a, b) => a.since - b.since);
  return { blockers, horizon: Math.max(0, Math.min(horizon, ...blockers.map(({ since }) => since - marginMs))) };
}

/** Until some data is old, a pass stores no horizon, so the option `retention` can still be taken out. */
async function hasOldData(keepers: Keeper[], horizon: number, now: number): Promise<boolean> {
  for (const { store } of keepers)
    if ((await horizonLevel.read(store)).revision > 0 || (await readOldestTime(store, now)) < horizon) return true;
  return false;
}

/** Every service has its new horizon before any receipt goes, and the log is cut before any stream goes. */
async function expire(pass: Pass, { whole }: PassOptions): Promise<void> {
  for (const keeper of pass.keepers)
    if (pass.dryRun) keeper.counts.records = await countCut(pass, keeper);
    else await cutLog(pass, keeper);
  // A service comes after those that it sends commands to. Its sagas must go first, since their aggregates wait for them.
  const searches = pass.keepers.toReversed().map((keeper) => new StoreSearch(pass, keeper));
  for (const search of searches) await search.scan();
  for (const search of searches) await search.retry();
  for (const search of searches) await search.sweep(whole);
  for (const search of searches) await search.retry();
  if (!pass.dryRun) for (const keeper of pass.keepers) await removeStrayCopies(pass, keeper, whole);
}

/** @param lease is absent in a dry run. */
function createRest(job: RetentionJob, keepers: Keeper[], lease: PassLease | undefined): Pass['rest'] {
  const {
    runtime: { clock },
    signal,
    onProgress,
  } = job;
  let [since, checkedAt] = [clock.elapsed(), clock.elapsed()];
  let latest: Share | undefined;
  return async (share = latest) => {
    latest = share;
    onProgress?.(
      keepers.map(({ counts }) => counts),
      share,
    );
    await clock.sleep(Math.min(LONGEST_REST_MS, clock.elapsed() - since), signal);
    signal?.throwIfAborted();
    await lease?.hold();
    since = clock.elapsed();
    if (!lease || since - checkedAt < PERIODS_CHECKED_EVERY_MS) return;
    checkedAt = since;
    const [longer] = await findLongerPeriods(job, keepers);
    if (longer) throw new HeldBack(longer.why);
  };
}
