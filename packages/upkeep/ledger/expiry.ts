import { mapInBatches } from '@tradewind/chassis/map-in-batches.ts';
import type { FindTombstones } from '@tradewind/core/retention/expires-with.ts';
import { toHistoryRecord } from '@tradewind/core/retention/history.ts';
import { timesOf } from '@tradewind/core/retention/period.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import type { Log } from '@tradewind/log/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import type { LedgerSources } from './sources.ts';
import type { KeptTable, StateTable } from './tables.ts';

const LOOKED_UP_AT_ONCE = 2_000;

/** Lets a check tell expired data from lost data, also while the job of retention runs. */
export interface LedgerExpiry {
  /** Whether anything may have expired by the end of this check. */
  hasBegun: boolean;
  /** Whether the log may have dropped this event, and the store its stream. */
  mayBeGone(event: Envelope): boolean;
  /** A tombstone is stored before anything of its id goes, so ask after reading. */
  findTombstones: FindTombstones;
  /** Reads `HISTORY_PARTITION`. */
  history: Pick<Log, 'read'>;
}

/** @returns undefined for a system without retention */
export async function openExpiry(
  { retention, services }: System,
  sources: LedgerSources,
  now: number,
): Promise<LedgerExpiry | undefined> {
  if (!retention) return undefined;
  const stores = new Map(
    services.filter(({ needs }) => needs.store).map(({ name }) => [topicOf(name), sources.store(name).expiry]),
  );
  // The stores are read in turn, since each read opens a connection.
  const stored = await mapInBatches([...stores.values()], 1, async (each) => each?.readHorizon());
  const horizons = stored.map((each) => each?.before ?? 0);
  // The log drops a record by the database's clock if the event's was ahead.
  const misdated = stored.flatMap((each) => each?.misdated ?? []);
  const { periodMs, youngMs } = timesOf(retention);
  const before = Math.max(0, ...horizons, Number.isFinite(now) ? now - periodMs + youngMs : 0);
  return {
    hasBegun: horizons.some((each) => each > 0),
    mayBeGone(event) {
      const time = Date.parse(event.time);
      return time < before || time > now + periodMs || misdated.some(({ from, to }) => from <= time && time <= to);
    },
    findTombstones: async (service, streams) => (await stores.get(topicOf(service))?.findTombstones(streams)) ?? [],
    history: {
      read: async (topic, _partition, from, limit) =>
        ((await stores.get(topic)?.readHistory(from - 1, limit)) ?? []).map((each) => toHistoryRecord(topic, each)),
    },
  };
}

/** Looks up the keys of a table that seem wrong, in batches, and notes in `into` those that have expired. */
export async function noteExpired<State>(
  table: KeptTable<State>,
  seemsWrong: (state: State) => boolean,
  find: (keys: string[]) => Promise<Iterable<string>>,
  into: StateTable<true>,
): Promise<void> {
  const keys: string[] = [];
  const lookUp = async () => {
    for (const key of await find(keys.splice(0))) into.set(key, true);
  };
  for await (const [key, state] of table.due())
    if (seemsWrong(state) && keys.push(key) === LOOKED_UP_AT_ONCE) await lookUp();
  await lookUp();
}
