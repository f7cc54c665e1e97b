import type { System } from '@tradewind/core/systems/system.ts';
import { slowCallsLevel } from '@tradewind/core/workers/runtime/slow-calls.ts';
import { requireDatabaseUrl } from '../running-system/brokers.ts';
import type { ConnectionInfo } from '../running-system/connection-info.ts';
import { createLedgerChecks, type LedgerChecks } from '../running-system/ledger-check.ts';
import { withKeyStore } from '../running-system/personal-keys.ts';
import { parks, readStatus, type StatusSources } from '../running-system/read-status.ts';
import type { Servers } from '../running-system/servers.ts';
import { measureStorage } from '../running-system/storage/measure.ts';
import type { Assembly } from './assemble.ts';

/**
 * Reaches the servers of a system that runs in this process, through the connections of its services.
 * @param current returns the services that run now, and throws while they are stopped
 */
export function serversOfAssembly(system: System, reach: ConnectionInfo, current: () => Assembly): Servers {
  const url = (name: string) => requireDatabaseUrl(withKeyStore(reach), name);
  // The checks of one start share a queue, so that the memory of several does not add up.
  const checks = new WeakMap<Assembly, LedgerChecks>();
  const ledger = () =>
    checks.getOrInsertComputed(current(), ({ brokers }) => createLedgerChecks(system, url, brokers, reach));
  return {
    system,
    brokers: async () => current().brokers,
    status: async (gateway) => readStatusOf(system, current(), gateway),
    storage: () => measureStorage(system, reach.databases),
    checkLedger: async (acknowledged, options) => ledger().check(acknowledged, options),
    listBreaches: async (choose, onProgress) => ledger().listBreaches(choose, onProgress),
  };
}

function readStatusOf(system: System, { services, brokers }: Assembly, gateway: StatusSources['gateway']) {
  const stores = services.flatMap(({ declared: { name }, store }) => (store ? [{ name, store }] : []));
  return readStatus(system, {
    ...brokers,
    gateway,
    outboxes: () =>
      Promise.all(
        stores.map(async ({ name, store }) => {
          const [toLog, toTasks] = await Promise.all([store.backlog('log'), store.backlog('tasks')]);
          return { name, log: toLog.rows, tasks: toTasks.rows };
        }),
      ),
    async backlogs(queues) {
      const counting = stores.map(async ({ name, store }) => {
        const own = queues.filter((queue) => queue.startsWith(`${name}.`));
        return (await store.summarizeBacklogs(own)).map(({ held, counts }, at) => ({
          queue: own[at] ?? '',
          commands: Object.values(counts).reduce((sum, count) => sum + count, held),
        }));
      });
      return (await Promise.all(counting)).flat();
    },
    async slowCalls(service) {
      const { store } = stores.find(({ name }) => name === service) ?? {};
      return store ? (await slowCallsLevel.read(store)).data : {};
    },
    parkedRecords: async (group) =>
      (await services.find(({ declared }) => parks(declared.needs, group))?.lot?.standing(group))?.records,
  });
}
