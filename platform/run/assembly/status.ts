import type { System } from '@tradewind/core/systems/system.ts';
import { slowCallsLevel } from '@tradewind/core/workers/runtime/slow-calls.ts';
import { parks, readStatus, type StatusSources } from '../running-system/read-status.ts';
import type { Assembly } from './assemble.ts';

/** Reads the status that the console shows, through the ports of the running services. */
export function readStatusOf(system: System, { services, brokers }: Assembly, gateway: StatusSources['gateway']) {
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
