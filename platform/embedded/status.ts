import { parks, type StatusSources } from '@tradewind/access/read-status.ts';
import type { ServicePorts } from '@tradewind/declaration/runtime/create-service.ts';
import type { DeclaredService } from '@tradewind/declaration/service.ts';
import { readSlowCalls } from '@tradewind/declaration/runtime/workers/slow-calls.ts';

/** Builds the console's sources for the services' databases, read through their ports. */
export function storageSources(
  services: (Pick<ServicePorts, 'store' | 'lot'> & { declared: DeclaredService })[],
): Pick<StatusSources, 'outboxes' | 'parkedRecords' | 'slowCalls'> {
  const stores = services.flatMap(({ declared: { name }, store }) => (store ? [{ name, store }] : []));
  return {
    outboxes: () =>
      Promise.all(
        stores.map(async ({ name, store }) => {
          const [toLog, toTasks] = await Promise.all([store.backlog('log'), store.backlog('tasks')]);
          return { name, log: toLog.rows, tasks: toTasks.rows };
        }),
      ),
    async slowCalls(service) {
      const { store } = stores.find(({ name }) => name === service) ?? {};
      return store ? (await readSlowCalls(store)).signs : {};
    },
    parkedRecords: async (group) =>
      (await services.find(({ declared }) => parks(declared.needs, group))?.lot?.standing(group))?.records,
  };
}
