import type { Clock } from '@tradewind/chassis/clock.ts';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { LogConfig } from '@tradewind/host/config.ts';
import { openLog } from '@tradewind/host/open-log.ts';
import { ServiceResources } from '@tradewind/host/resources.ts';
import { partitionName } from '@tradewind/log/group/store.ts';
import type { GroupInspector } from '@tradewind/log/kafka/group-inspector.ts';
import { logErrors, type GroupLag, type Log } from '@tradewind/log/port.ts';
import { GroupWatch } from '../plan/group-watch.ts';
import type { Unreadable } from '../plan/plan.ts';
import type { KafkaLagSpec } from '../resource/signals.ts';
import { IdleGroups, type CancelWatch, type IdleGroup } from './idle-groups.ts';
import { OpenedLate } from './opened-late.ts';

/**
 * The records that wait for a consumer group. `lag` is empty if the group has committed only in topics that the signal
 * ignores.
 */
export type GroupReading = { state: 'read'; lag: GroupLag[] } | Unreadable;

export interface ConsumerGroup extends Pick<KafkaLagSpec, 'group' | 'fromBeginning' | 'topics' | 'threshold'> {
  /** Whether the group's Deployment is scaled to zero. */
  isStopped?: boolean;
  /** The state from earlier readings of the group. Each reading updates it. */
  watch?: GroupWatch;
}

/**
 * The log that lag is read from. `inspector` is Kafka's only: a log on PostgreSQL has no transaction markers to find.
 */
type LagSource = Pick<Log, 'lag' | 'ends' | 'close'> & { inspector?: Inspector };
type Inspector = Pick<GroupInspector, keyof GroupInspector>;

/** The fallback if a group's members cannot be described. It leaves the tracked state of the group unchanged. */
const UNSETTLED = { state: 'unsettled' } as const;

const SURVEY_EVERY_MS = 100;

/** Reads how far consumer groups lag. */
export class KafkaLagReader {
  readonly #log: OpenedLate<LagSource>;
  readonly #clock: Clock;
  /** It exists once a log with an inspector is open. */
  #idle: IdleGroups | undefined;

  /** @param everyMs the least interval at which the offsets of idle groups are read */
  constructor(open: () => Promise<LagSource>, clock: Clock, everyMs = SURVEY_EVERY_MS) {
    this.#log = new OpenedLate(async () => {
      const log = await open();
      const { inspector } = log;
      this.#idle = inspector && new IdleGroups({ survey: (subjects) => inspector.survey(subjects), clock, everyMs });
      return log;
    }, clock);
    this.#clock = clock;
  }

  async read({ watch = new GroupWatch(), ...group }: ConsumerGroup): Promise<GroupReading> {
    try {
      return await this.#read(await this.#log.get(), group, watch);
    } catch (error) {
      return { state: 'unreadable', problem: errorMessage(error) };
    }
  }

  watch(group: IdleGroup): CancelWatch | undefined {
    return this.#idle?.watch(group);
  }

  close(): Promise<void> {
    return this.#log.close();
  }

  async #read(log: LagSource, spec: ConsumerGroup, watch: GroupWatch): Promise<GroupReading> {
    const { inspector } = log;
    const { group, isStopped = false } = spec;
    const now = this.#clock.elapsed();
    const isRefreshDue = watch.isRefreshDue(now);
    const [commits, membership] = await Promise.all([
      log.lag(group),
      isRefreshDue ? inspector?.membership(group).catch(() => UNSETTLED) : undefined,
    ]);
    if (membership) watch.observeMembers(membership, now);
    const lag = await countedPartitions(log, spec, commits, watch.observeCommits(commits, isStopped));
    if (lag.length + commits.length === 0)
      return { state: 'unreadable', problem: `the group ${group} has read nothing yet`, replicas: 1 };
    if (!inspector) return { state: 'read', lag };
    await observeOffsets(inspector, watch, lag, { now, isRefreshDue });
    await countRecords(inspector, watch, { now, isStopped });
    return { state: 'read', lag: watch.lag(now, spec.threshold !== 0) };
  }
}

/**
 * Returns the partitions whose lag counts. With `fromBeginning`, a partition without a committed offset lags by all its
 * records.
 * @param learned the topics that the group was seen to read.
 * @throws CodedError `topic-unknown` · `log-forbidden`, for a topic that the resource names.
 */
async function countedPartitions(
  log: LagSource,
  { topics: named, fromBeginning }: ConsumerGroup,
  commits: GroupLag[],
  learned: readonly string[] | undefined,
): Promise<GroupLag[]> {
  const byTopic = Map.groupBy(commits, ({ topic }) => topic);
  const topics = [...new Set(named ?? learned ?? byTopic.keys())].map(async (topic) => {
    const committed = byTopic.get(topic) ?? [];
    // A named topic without commits is looked up, so that a misspelt name does not pass for a topic without lag.
    const isLookedUp = fromBeginning || (named && committed.length === 0);
    const ends = isLookedUp
      ? await log.ends(topic).catch((error: unknown) => (named ? raise(error) : ifGone(error)))
      : [];
    if (!fromBeginning) return committed;
    const positions = new Map(committed.map((each) => [each.partition, each.committed]));
    return ends.map(({ partition, first, next }) => ({
      topic,
      partition,
      committed: positions.get(partition) ?? first,
      next,
    }));
  });
  return (await Promise.all(topics)).flat();
}

/**
 * Ignores the error for a topic that was deleted or that the operator may not see. Members can subscribe to such
 * topics.
 */
function ifGone(error: unknown): [] {
  return logErrors.is(error, 'topic-unknown') || logErrors.is(error, 'log-forbidden') ? [] : raise(error);
}

function raise(error: unknown): never {
  throw error;
}

async function observeOffsets(
  inspector: Inspector,
  watch: GroupWatch,
  lag: GroupLag[],
  { now, isRefreshDue }: { now: number; isRefreshDue: boolean },
): Promise<void> {
  const fresh = await inspector.readableRanges(lag.filter((each) => !watch.knownRange(each, isRefreshDue)));
  const offsets = lag.map((each) => ({
    ...each,
    ...(fresh.get(partitionName(each)) ?? watch.knownRange(each, false) ?? { first: 0, stable: each.next }),
  }));
  watch.observeOffsets(offsets, now);
}

/**
 * Counts the real records in a group's backlog. If that fails, every offset counts as a record until the next reading.
 */
async function countRecords(
  inspector: Inspector,
  watch: GroupWatch,
  { now, isStopped }: { now: number; isStopped: boolean },
): Promise<void> {
  const counts = watch.rangesToCount(now, isStopped).map(async ({ from, to, ...partition }) => {
    try {
      watch.observeCount(partition, await inspector.countRecords(partition, from, to), now);
    } catch (error) {
      if (logErrors.is(error, 'log-forbidden')) watch.observeCount(partition, 'forbidden', now);
    }
  });
  await Promise.all(counts);
}

/**
 * Creates a lag reader that connects on first use.
 * @param name the client id that Kafka shows
 */
export function openLagReader(
  name: string,
  settings: LogConfig & { SIGNALS_EVERY_MS?: number },
  runtime: ServiceRuntime,
): KafkaLagReader {
  // The next reading opens the log again, so no attempt is retried here.
  const resources = new ServiceResources(name, runtime, { ...runtime, until: 0, signal: AbortSignal.abort() });
  return new KafkaLagReader(() => openLog(settings, resources), runtime.clock, settings.SIGNALS_EVERY_MS);
}
