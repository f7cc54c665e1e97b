import type { Clock } from '@tradewind/chassis/clock.ts';
import { startJob } from '@tradewind/chassis/scheduler/job.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { TypedLevels } from '@tradewind/event-store/levels/typed.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import type { Duration } from '@tradewind/messages/duration.ts';
import { living, ProcessRegistry, type Entries } from '../../parts/runtime/process-registry.ts';
import { streamOf } from '../../parts/schedule-names.ts';
import type { DeclaredService } from '../../services/service.ts';
import { timesOf } from '../period.ts';
import { planPeriod, startedPeriod } from './periods.ts';

const HEARTBEAT_MS = 600_000;
/** A process counts as ended once it has missed this many heartbeats. */
const MISSED_HEARTBEATS = 3;
const LEAVES_WITHIN_MS = 1_000;
/** The key of the one level that has all processes. */
const KEY = 'all';

/** What one process of a service keeps. The job of retention may have other code, and must delete none of that. */
export interface RunningProcess {
  period?: Duration | undefined;
  /** The stored names of the sagas and aggregates that never expire, and the prefixes of the streams of its schedules. */
  lasting: string[];
}

const levels = new TypedLevels<Entries<RunningProcess>>('retentionProcess', {});

/** Lists the living processes of a service. @param now by the database's clock */
export async function listRunning(store: EventStore, now: number): Promise<Entries<RunningProcess>[string][]> {
  return Object.values(living((await levels.read(store, KEY)).data, now));
}

/**
 * Registers this process in its store until it is closed. A process without retention does so too, since it keeps everything.
 * @param isAlone is set if no other process can run on this store.
 */
export async function registerProcess(
  { retention: period, parts }: DeclaredService,
  store: EventStore,
  runtime: ServiceRuntime,
  isAlone: boolean,
): Promise<{ close(): Promise<void> }> {
  const { clock, logger } = runtime;
  const everyMs = Math.min(HEARTBEAT_MS, timesOf(period).passMs);
  const lasting = parts.flatMap(({ kind, expires, name = '', storedAs = name }) => {
    if (kind === 'schedule') return streamOf(name, '');
    return ['aggregate', 'saga'].includes(kind) && !expires ? storedAs : [];
  });
  const registry = new ProcessRegistry(store, runtime, { levels, key: KEY, lastsMs: MISSED_HEARTBEATS * everyMs });
  if (isAlone) await store.remove?.({ streams: [], levels: [levels.nameOf(KEY)] });
  await registry.announce({ period, lasting });
  if (!period) await store.remove?.({ streams: [], levels: [startedPeriod.nameOf()] });
  const job = startJob(clock, {
    pausesFirst: true,
    everyMs,
    rests: false,
    async run() {
      await registry.announce({ period, lasting });
      await reinstate(store, period, clock);
    },
    onError: (err) => logger.debug({ err }, 'this process could not renew its registration'),
  });
  return {
    async close() {
      // A database that does not answer must not hold up the stop, and the entry ends by itself.
      const timeout = new AbortController();
      const leaving = job.stop().then(() => registry.announce(undefined).catch(() => undefined));
      await Promise.race([leaving, clock.sleep(LEAVES_WITHIN_MS, timeout.signal)]);
      timeout.abort();
    },
  };
}

/** After a rollout that was given up, no start tells the store that the period of the remaining processes holds again. */
async function reinstate(store: EventStore, period: Duration | undefined, clock: Clock): Promise<void> {
  if ((await startedPeriod.read(store)).data === period) return;
  const now = (await store.readClock?.()) ?? clock.now();
  const { save } = await planPeriod(store, period, now);
  if ((await listRunning(store, now)).some((each) => each.period !== period)) return;
  await (period ? save() : store.remove?.({ streams: [], levels: [startedPeriod.nameOf()] }));
}
