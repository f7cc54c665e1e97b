import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { EventStore, Timer } from '@tradewind/event-store/port.ts';
import { lengthOfTimers } from '@tradewind/event-store/timer-length.ts';
import type { ParkingLot } from '@tradewind/log/parking/port.ts';
import type { Log, LogRecord } from '@tradewind/log/port.ts';
import type { Delivery, DeliveryOutcome, Tasks } from '@tradewind/tasks/port.ts';
import { HISTORY_PARTITION } from '../../retention/history.ts';
import type { Closure } from '../closures.ts';
import { ownerOf, toPlaceholder } from '../deletion-events.ts';
import type { Tenants } from '../tenants.ts';
import type { TenantGate } from './gate.ts';
import { answersDeleted, isLiveTimer, withoutDeletedEffects } from './late-effects.ts';

type Hiding = Pick<TenantGate, 'hides'> & Partial<Pick<TenantGate, 'whenRecent'>>;

/** Kafka keeps the records of a deleted tenant. Each reader gets placeholders for them. */
function hide<Result>(records: LogRecord[], gate: Hiding, take: (records: LogRecord[]) => Promise<Result>) {
  const toVisible = (record: LogRecord) => {
    if (!gate.hides(record.envelope)) return record;
    const envelope = toPlaceholder(record.envelope);
    return { ...record, key: envelope.partitionkey, envelope };
  };
  const takeVisible = () => take(records.map(toVisible));
  return records.length > 0 && gate.whenRecent ? gate.whenRecent(takeVisible) : takeVisible();
}

export function hideDeletedEvents(subscribe: Log['subscribe'], gate: Hiding): Log['subscribe'] {
  return (options, handle) => subscribe(options, (batch) => hide(batch, gate, handle));
}

export function hideDeletedReads(log: Log, gate: Hiding): Log {
  return { ...log, read: async (...place) => hide(await log.read(...place), gate, async (records) => records) };
}

/** Fails an append with a deleted tenant's events, and leaves such a tenant's effects out of any other. */
export function refuseDeletedAppends(append: EventStore['append'], gate: TenantGate): EventStore['append'] {
  const appendLive: EventStore['append'] = async (writes, effects) => {
    if (writes.some(({ events }) => events.some((each) => gate.hides(each))) || answersDeleted(effects ?? {}, gate))
      throw new Problem('tenant-deleted', 'The tenant is deleted.');
    return append(writes, effects && withoutDeletedEffects(effects, gate));
  };
  return (writes, effects) => gate.whenRecent(() => (gate.hasDeletions ? appendLive : append)(writes, effects));
}

/** A deleted tenant gets no snapshots, and its timers are never due. */
export function gateStore(store: EventStore, gate: TenantGate): Pick<EventStore, 'saveSnapshot' | 'dueTimers'> {
  return {
    // A stream's name does not tell its tenant for certain, but its last event does.
    async saveSnapshot(stream, snapshot) {
      await gate.refresh();
      const loaded = gate.hasDeletions ? await store.load([{ stream, after: snapshot.version - 1 }]) : [];
      if (loaded.every(({ events: [last] }) => last && !gate.hides(last))) await store.saveSnapshot(stream, snapshot);
    },
    // The timers of a deleted tenant stay due until they are deleted, and must not fill the page.
    async dueTimers(now, limit, after, maxLength) {
      for (let times = 1; ; times *= 4) {
        const due = await store.dueTimers(now, times * limit, after, maxLength && times * maxLength);
        if (due.length > 0) await gate.refresh();
        const live = due.filter((timer) => isLiveTimer(timer, gate));
        const fills = (timers: Timer[], share: number) =>
          timers.length >= share * limit || (maxLength !== undefined && lengthOfTimers(timers) >= share * maxLength);
        if (fills(live, 1) || !fills(due, times)) return live.slice(0, limit);
      }
    },
  };
}

/** A rebuild reads from a store the events that the log has dropped, so those are not hidden yet. */
export function gateHistory(log: Log, gate: TenantGate): Log {
  const hiding = hideDeletedReads(log, gate);
  return {
    ...log,
    read: (topic, partition, ...range) =>
      (partition === HISTORY_PARTITION ? hiding : log).read(topic, partition, ...range),
  };
}

/** Acknowledges a deleted tenant's commands without handling them. */
export function dropDeletedCommands(consume: Tasks['consume'], gate: TenantGate): Tasks['consume'] {
  const handleLive = async (delivery: Delivery, handle: Parameters<Tasks['consume']>[2]): Promise<DeliveryOutcome> => {
    if (gate.hides(delivery.envelope)) return { type: 'done' };
    const handling = handle(delivery);
    const outcome = await handling.catch(() => undefined);
    if (outcome?.type === 'done') return outcome;
    // A command whose tenant was deleted during its call must not become a dead letter.
    await gate.refresh();
    return gate.hides(delivery.envelope) ? { type: 'done' } : handling;
  };
  return (queue, options, handle) =>
    consume(queue, options, (delivery) => gate.whenRecent(() => handleLive(delivery, handle)));
}

/** A record is parked after its last attempt, which may be long after it was read. */
export function gateLot(lot: ParkingLot, gate: TenantGate): ParkingLot {
  return {
    ...lot,
    async park(group, request) {
      await gate.refresh();
      return gate.hides(request.record.envelope) ? 'dropped' : lot.park(group, request);
    },
  };
}

/** Gives a tool the log as the services see it: with placeholders for the records of these tenants. */
export function withoutDeleted(log: Log, deleted: Closure[] | undefined, tenants: Tenants | undefined): Log {
  const names = new Set<string | undefined>(deleted?.map(({ tenant }) => tenant));
  if (names.size === 0) return log;
  const gate: Hiding = { hides: (message) => names.has(ownerOf(message, tenants)) };
  return { ...hideDeletedReads(log, gate), subscribe: hideDeletedEvents(log.subscribe, gate) };
}
