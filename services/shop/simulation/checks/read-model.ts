import { memoryReadModel } from '@tradewind/order-history/read-model/memory/read-model.ts';
import type { ReadModel } from '@tradewind/order-history/read-model/port.ts';
import { catchUpWithLog } from '@tradewind/order-history/rebuild/catch-up.ts';
import { memoryLog } from '@tradewind/log/memory/log.ts';
import type { Breach } from '@tradewind/simulation/checks/breach.ts';
import type { Simulation } from '@tradewind/simulation/runtime/simulation.ts';
import type { SimulatedUsers } from '../users.ts';
import { checkAuditTrail } from './audit-trail.ts';

/**
 * Checks that an order whose customer was told that it is cancelled, or that it is too late to cancel, ended that way.
 */
export async function checkCancellations(model: ReadModel, { cancelled }: SimulatedUsers): Promise<Breach[]> {
  const found = await Promise.all(
    [...cancelled].map(async ([orderId, answer]): Promise<Breach[]> => {
      const status = (await model.order(orderId))?.status;
      return status === (answer === 'cancelled' ? 'cancelled' : 'confirmed')
        ? []
        : [
            {
              invariant: 'cancelled-as-told',
              subject: orderId,
              ofAnswer: true,
              detail: `the answer was ${answer}, but the order is ${status ?? 'unknown'}`,
            },
          ];
    }),
  );
  return found.flat();
}

/** Checks that the read model, with audit trails and counts, equals the fold of its log. */
export async function checkReadModel(simulation: Simulation, live: ReadModel): Promise<Breach[]> {
  const fresh = memoryReadModel();
  await catchUpWithLog(fresh, memoryLog({ clock: simulation.clock, durable: simulation.durable.log }));
  const [is, shall] = await Promise.all([readModelContent(live), readModelContent(fresh)]);
  const different = [...new Set([...is.keys(), ...shall.keys()])]
    .filter((name) => is.get(name) !== shall.get(name))
    .map((name): Breach => ({
      invariant: 'read-model-is-its-log',
      subject: name,
      detail: `shows ${is.get(name) ?? 'nothing'}, the log has ${shall.get(name) ?? 'nothing'}`,
    }));
  return [...different, ...(await checkAuditTrail(simulation, live))];
}

async function readModelContent(model: ReadModel): Promise<Map<string, string>> {
  const { orders } = await model.list({}, undefined, 1_000);
  const all = new Map([['counts', JSON.stringify(await model.counts())]]);
  for (const order of orders) {
    const trail = (await model.audit(order.orderId)).flatMap(({ kind, entries }) =>
      entries.map(({ version, type }) => `${kind}@${version} ${type}`),
    );
    all.set(order.orderId, `${JSON.stringify(order)} ${trail.sort().join(' ')}`);
  }
  return all;
}
