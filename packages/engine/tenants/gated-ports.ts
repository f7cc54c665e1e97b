import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { ServicePorts } from '@tradewind/declaration/runtime/service-ports.ts';
import type { Closure } from '@tradewind/declaration/tenants/closures.ts';
import { ownerOf, toPlaceholder } from '@tradewind/declaration/tenants/deletion-events.ts';
import type { Tenants } from '@tradewind/declaration/tenants/tenants.ts';
import type { EventStore, Timer } from '@tradewind/event-store/port.ts';
import type { Log, LogRecord } from '@tradewind/log/port.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { tenantOf } from '@tradewind/messages/tenant.ts';
import type { TimerData } from '@tradewind/sagas/runtime/timer.ts';
import type { Tasks } from '@tradewind/tasks/port.ts';
import { TenantGate } from './gate.ts';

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

/** Stops the work of deleted tenants: their commands are dropped, their timers are never due, and their appends fail. */
export function stopDeleted<Ports extends ServicePorts>(ports: Ports, gate: TenantGate | undefined): Ports {
  const { store, tasks } = ports;
  if (!gate) return ports;
  return { ...ports, store: store && { ...store, ...gateStore(store, gate) }, tasks: tasks && gateTasks(tasks, gate) };
}

function gateStore(store: EventStore, gate: TenantGate): Pick<EventStore, 'append' | 'dueTimers'> {
  const isLive = ({ data }: Timer) => {
    const { saga, nudge, id = nudge?.ids[0] } = asRecord(data) as TimerData;
    return saga === undefined || typeof id !== 'string' || !gate.isDeleted(tenantOf(id));
  };
  return {
    async append(writes, effects) {
      await gate.refresh();
      if (writes.some(({ events }) => events.some((each) => gate.hides(each))))
        throw new Problem('tenant-deleted', 'The tenant is deleted.');
      return store.append(writes, effects);
    },
    // The timers of a deleted tenant stay due until they are deleted, and must not fill the page.
    async dueTimers(now, limit) {
      for (let asked = limit; ; asked *= 4) {
        const due = await store.dueTimers(now, asked);
        if (due.length > 0) await gate.refresh();
        const live = due.filter(isLive);
        if (live.length >= limit || due.length < asked) return live.slice(0, limit);
      }
    },
  };
}

function gateTasks(tasks: Tasks, gate: TenantGate): Tasks {
  return {
    ...tasks,
    consume: (queue, options, handle) =>
      tasks.consume(queue, options, async (delivery) => {
        await gate.refresh();
        const outcome = gate.hides(delivery.envelope) ? undefined : await handle(delivery);
        // A command whose tenant was deleted during its call must not become a dead letter.
        return outcome && !gate.hides(delivery.envelope) ? outcome : { type: 'done' };
      }),
  };
}

/** Gives a tool the log as the services see it: with placeholders for the records of these tenants. */
export function withoutDeleted(log: Log, deleted: Closure[] | undefined, tenants: Tenants | undefined): Log {
  const names = new Set<string | undefined>(deleted?.map(({ tenant }) => tenant));
  return names.size > 0 ? hideDeleted(log, { hides: (message) => names.has(ownerOf(message, tenants)) }) : log;
}
