import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { EventStore, Timer } from '@tradewind/event-store/port.ts';
import { lengthOfTimers } from '@tradewind/event-store/timer-length.ts';
import type { ParkingLot } from '@tradewind/log/parking/port.ts';
import type { Log, LogRecord } from '@tradewind/log/port.ts';
import type { Tasks } from '@tradewind/tasks/port.ts';
import { HISTORY_PARTITION } from '../../retention/history.ts';
import type { ServicePorts } from '../../services/runtime/service-ports.ts';
import type { Closure } from '../closures.ts';
import { ownerOf, toPlaceholder } from '../deletion-events.ts';
import type { Tenants } from '../tenants.ts';
import { TenantGate } from './gate.ts';
import { answersDeleted, isLiveTimer, withoutDeletedEffects } from './late-effects.ts';

/** Creates the gate of a service that has closures, and puts it before the log. */
export function openGate(tenants: Tenants | undefined, ports: ServicePorts, runtime: ServiceRuntime) {
  const { closures, keys, log } = ports;
  const gate = tenants && closures && new TenantGate(tenants, { closures, keys }, runtime);
  return { gate, ports: gate && log ? { ...ports, log: hideDeleted(log, gate) } : ports };
}

/** Kafka keeps the records of a deleted tenant. This wrapper gives each reader placeholders for them. */
export function hideDeleted(log: Log, gate: Pick<TenantGate, 'hides'> & Partial<Pick<TenantGate, 'refresh'>>): Log {
  const hide = async (records: LogRecord[]) => {
    if (records.length > 0) await gate.refresh?.();
    return records.map((record) => {
      if (!gate.hides(record.envelope)) return record;
      const envelope = toPlaceholder(record.envelope);
      return { ...record, key: envelope.partitionkey, envelope };
    });
  };
  return {
    ...log,
    read: async (...place) => hide(await log.read(...place)),
    subscribe: (options, handle) => log.subscribe(options, async (batch) => handle(await hide(batch))),
  };
}

/** Stops the work of deleted tenants: their commands and failed records are dropped, their timers are never due, and their appends fail. */
export function stopDeleted<Ports extends ServicePorts>(ports: Ports, gate: TenantGate | undefined): Ports {
  const { store, log, tasks, lot } = ports;
  if (!gate) return ports;
  return {
    ...ports,
    store: store && { ...store, ...gateStore(store, gate) },
    log: log && gateHistory(log, gate),
    tasks: tasks && gateTasks(tasks, gate),
    lot: lot && gateLot(lot, gate),
  };
}

function gateStore(store: EventStore, gate: TenantGate): Pick<EventStore, 'append' | 'saveSnapshot' | 'dueTimers'> {
  return {
    async append(writes, effects) {
      await gate.refresh();
      if (!gate.hasDeletions) return store.append(writes, effects);
      if (writes.some(({ events }) => events.some((each) => gate.hides(each))) || answersDeleted(effects ?? {}, gate))
        throw new Problem('tenant-deleted', 'The tenant is deleted.');
      return store.append(writes, effects && withoutDeletedEffects(effects, gate));
    },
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

/** A rebuild reads from a store the events that the log has dropped, so those have not passed `openGate`. */
function gateHistory(log: Log, gate: TenantGate): Log {
  const hiding = hideDeleted(log, gate);
  return {
    ...log,
    read: (topic, partition, ...range) =>
      (partition === HISTORY_PARTITION ? hiding : log).read(topic, partition, ...range),
  };
}

function gateTasks(tasks: Tasks, gate: TenantGate): Tasks {
  return {
    ...tasks,
    consume: (queue, options, handle) =>
      tasks.consume(queue, options, async (delivery) => {
        await gate.refresh();
        if (gate.hides(delivery.envelope)) return { type: 'done' };
        const handling = handle(delivery);
        if ((await handling.catch(() => undefined))?.type === 'done') return handling;
        // A command whose tenant was deleted during its call must not become a dead letter.
        await gate.refresh();
        return gate.hides(delivery.envelope) ? { type: 'done' } : handling;
      }),
  };
}

/** A record is parked after its last attempt, which may be long after it was read. */
function gateLot(lot: ParkingLot, gate: TenantGate): ParkingLot {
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
  return names.size > 0 ? hideDeleted(log, { hides: (message) => names.has(ownerOf(message, tenants)) }) : log;
}
