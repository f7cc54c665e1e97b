import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { TypedLevels } from '@tradewind/event-store/levels/typed.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import type { Duration } from '@tradewind/messages/duration.ts';
import { streamOf } from '../../parts/schedule-names.ts';
import type { DeclaredService } from '../../services/service.ts';
import { timesOf } from '../period.ts';
import { planPeriod, startedPeriod } from './periods.ts';

const HEARTBEAT_MS = 600_000;
/** A process counts as ended once it has missed this many heartbeats. */
const MISSED_HEARTBEATS = 3;
const LEAVES_WITHIN_MS = 1_000;
const MAX_PROCESSES = 10_000;

/** What one process of a service keeps. The job of retention may have other code, and must delete none of that. */
export interface RunningProcess {
  period?: Duration | undefined;
  /** The stored names of the sagas and aggregates that never expire, and the prefixes of the streams of its schedules. */
  lasting: string[];
  /** When the process counts as ended, in epoch milliseconds by the database's clock. */
  until: number;
}

const processLevels = new TypedLevels<RunningProcess | undefined>('retentionProcess', undefined);

export async function listRunning(store: EventStore, now: number): Promise<RunningProcess[]> {
  return (await processLevels.list(store, '', MAX_PROCESSES)).flatMap(({ data }) => (data.until > now ? data : []));
}

/**
 * Registers this process in its store until it is closed. A process without retention does so too, since it keeps everything.
 * @param isAlone is set if no other process can run on this store.
 */
export async function registerProcess(
  { retention: period, parts }: DeclaredService,
  store: EventStore,
  { clock, random, logger }: ServiceRuntime,
  isAlone: boolean,
): Promise<{ close(): Promise<void> }> {
  const [id, everyMs] = [random.id(), Math.min(HEARTBEAT_MS, timesOf(period).passMs)];
  const lasting = parts.flatMap(({ kind, expires, name = '', storedAs = name }) => {
    if (kind === 'schedule') return streamOf(name, '');
    return ['aggregate', 'saga'].includes(kind) && !expires ? storedAs : [];
  });
  const remove = async (levels: string[]) => (levels.length > 0 ? store.remove?.({ streams: [], levels }) : undefined);
  const beat = async () => {
    const now = (await store.readClock?.()) ?? clock.now();
    await processLevels.replace(store, { period, lasting, until: now + MISSED_HEARTBEATS * everyMs }, id);
    return now;
  };
  const startedAt = await beat();
  const ended = (await processLevels.list(store, '', MAX_PROCESSES)).filter(
    ({ key, data }) => key !== id && (isAlone || data.until <= startedAt),
  );
  await remove([...ended.map(({ key }) => processLevels.nameOf(key)), ...(period ? [] : [startedPeriod.nameOf()])]);

  const stopping = new AbortController();
  const pause = () => clock.sleep(everyMs, stopping.signal);
  const beating = (async () => {
    for (await pause(); !stopping.signal.aborted; await pause())
      await beat()
        .then((now) => reinstate(store, period, now))
        .catch((err: unknown) => logger.debug({ err }, 'this process could not renew its registration'));
  })();
  return {
    async close() {
      stopping.abort();
      // A database that does not answer must not hold up the stop, and the entry ends by itself.
      const patience = new AbortController();
      const leaving = beating.then(() => remove([processLevels.nameOf(id)])).catch(() => undefined);
      await Promise.race([leaving, clock.sleep(LEAVES_WITHIN_MS, patience.signal)]);
      patience.abort();
    },
  };
}

/** After a rollout that was given up, no start tells the store that the period of the remaining processes holds again. */
async function reinstate(store: EventStore, period: Duration | undefined, now: number): Promise<void> {
  if ((await startedPeriod.read(store)).data === period) return;
  const { save } = await planPeriod(store, period, now);
  if ((await listRunning(store, now)).some((each) => each.period !== period)) return;
  await (period ? save() : store.remove?.({ streams: [], levels: [startedPeriod.nameOf()] }));
}
