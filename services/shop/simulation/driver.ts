import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { createMemoryChargeStore } from '@tradewind/payments/simulated-provider/memory/charge-store.ts';
import { paymentKey } from '@tradewind/payments/provider/port.ts';
import { createSimulatedProvider } from '@tradewind/payments/simulated-provider/simulated.ts';
import { simulatedProvider as providerPort } from '@tradewind/payments/simulated-provider/port.ts';
import type { Clients } from '@tradewind/simulation/client/clients.ts';
import type { Driver } from '@tradewind/simulation/driver.ts';
import type { DriverRun } from '@tradewind/simulation/runtime/driver-run.ts';
import type { Simulation } from '@tradewind/simulation/runtime/simulation.ts';
import { checkOrderHistory } from './checks/order-history.ts';
import { checkRejections } from './checks/rejections.ts';
import { watchSagaCommands } from './checks/saga-commands.ts';
import { checkStockChanges } from './checks/stock-changes.ts';
import { noteUncheckedReads } from './checks/unchecked-reads.ts';
import { faultyProvider } from './ports/provider.ts';
import { SimulatedUsers } from './users.ts';
import { drawCatalogue, drawPoisonedOrders, drawSteps, type Catalogue, type WorkloadStep } from './workload.ts';

/**
 * The shop's simulation driver. A declared workload is not enough, since the shop's payment provider sends callbacks.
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
  const book = durable.keptBy('payments', providerPort, createMemoryChargeStore);
  // All processes call one provider, whose work goes on when its caller crashes.
  const provider = createSimulatedProvider({ book, clock, random: seededRandom(`${seed}:provider`) });
  watchSagaCommands(simulation);
  return {
    acknowledged: users.acknowledged,
    setUp: () => users.setUp(catalogueOf(plan.seed)),
    perform: (step) => users.perform(step),
    counts: () => ({ 'orders accepted': users.acknowledged.size, 'refunds accepted': users.refunds.accepted.size }),
    observeHttp: (http) => noteUncheckedReads(http, users.uncheckedOrders),
    adapt: (port, _, process) => (port.name === providerPort.name ? faultyProvider(provider, process) : undefined),
    resume: (orderId) =>
      clients.start(async () => {
        await provider.allowRefund(paymentKey(orderId));
        await users.resume(orderId);
      }),
    async findBreaches() {
      provider.close();
      return [
        ...(await checkOrderHistory(simulation, users)),
        ...checkStockChanges(simulation, 'StockReceived', users.delivered),
        ...checkStockChanges(simulation, 'StockWrittenOff', users.writtenOff),
        ...users.refunds.findBreaches(simulation),
        ...checkRejections(simulation),
      ];
    },
  };
}
