import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { DurableReadModel } from '@tradewind/order-history/read-model/memory/generations.ts';
import { memoryReadModel } from '@tradewind/order-history/read-model/memory/read-model.ts';
import type { ReadModel } from '@tradewind/order-history/read-model/port.ts';
import { readModel } from '@tradewind/order-history/service.ts';
import { createMemoryChargeStore } from '@tradewind/payments/simulated-provider/memory/charge-store.ts';
import { paymentKey } from '@tradewind/payments/provider/port.ts';
import { createSimulatedProvider } from '@tradewind/payments/simulated-provider/simulated.ts';
import { simulatedProvider as providerPort } from '@tradewind/payments/simulated-provider/port.ts';
import type { Clients } from '@tradewind/simulation/client/clients.ts';
import type { Driver } from '@tradewind/simulation/driver.ts';
import type { DriverRun } from '@tradewind/simulation/runtime/driver-run.ts';
import type { Simulation } from '@tradewind/simulation/runtime/simulation.ts';
import { checkCancellations, checkReadModel } from './checks/read-model.ts';
import { checkRejections } from './checks/rejections.ts';
import { checkStockChanges } from './checks/stock-changes.ts';
import { noteUncheckedReads } from './checks/unchecked-reads.ts';
import { faultyProvider } from './ports/provider.ts';
import { faultyReadModel } from './ports/read-model.ts';
import { SimulatedUsers } from './users.ts';
import { drawCatalogue, drawPoisonedOrders, drawSteps, type Catalogue, type WorkloadStep } from './workload.ts';

/**
 * The shop's simulation driver. A declared workload is not enough, since the shop's payment provider sends callbacks,
 * and its read model is hand-written.
 */
const driver: Driver<WorkloadStep> = {
  kind: 'driver',
  plan(seed) {
    const steps = drawSteps(seededRandom(`${seed}:steps`), catalogueOf(seed));
    return { steps, poisonRecords: drawPoisonedOrders(seededRandom(`${seed}:poison-records`), steps) };
  },
  begin,
};
export default driver;

function catalogueOf(seed: number): Catalogue {
  return drawCatalogue(seededRandom(`${seed}:catalogue`));
}

function begin(simulation: Simulation, clients: Clients): DriverRun<WorkloadStep> {
  const { durable, clock, seed, plan } = simulation;
  const users = new SimulatedUsers(clients);
  const history = durable.keptBy('order-history', readModel, () => new DurableReadModel());
  const book = durable.keptBy('payments', providerPort, createMemoryChargeStore);
  // All processes call one provider, whose work goes on when its caller crashes.
  const provider = createSimulatedProvider({ book, clock, random: seededRandom(`${seed}:provider`) });
  return {
    acknowledged: users.acknowledged,
    setUp: () => users.setUp(catalogueOf(plan.seed)),
    perform: (step) => users.perform(step),
    counts: () => ({ 'orders accepted': users.acknowledged.size, 'refunds accepted': users.refunds.accepted.size }),
    observeHttp: (http) => noteUncheckedReads(http, users.uncheckedOrders),
    adapt(port, adapter, process) {
      if (port.name === providerPort.name) return faultyProvider(provider, process);
      return port === readModel ? faultyReadModel(simulation, process, adapter as ReadModel, history) : undefined;
    },
    *pendingWork() {
      const { state, error } = history.kept.state;
      if (state === 'running' || state === 'discarding')
        yield `the rebuild is ${state}${error ? `, waiting after ${error.code}` : ''}`;
    },
    presumeDead(service) {
      if (service === 'order-history') history.endClaim();
    },
    resume: (orderId) =>
      clients.start(async () => {
        await provider.allowRefund(paymentKey(orderId));
        await users.resume(orderId);
      }),
    async findBreaches() {
      provider.close();
      const model = memoryReadModel(history);
      return [
        ...(await checkCancellations(model, users)),
        ...(await checkReadModel(simulation, model)),
        ...checkStockChanges(simulation, 'StockReceived', users.delivered),
        ...checkStockChanges(simulation, 'StockWrittenOff', users.writtenOff),
        ...users.refunds.findBreaches(simulation),
        ...checkRejections(simulation),
      ];
    },
  };
}
