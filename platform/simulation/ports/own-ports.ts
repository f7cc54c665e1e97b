import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { Port } from '@tradewind/declaration/part.ts';
import { defaultsOf } from '@tradewind/declaration/runtime/create-service.ts';
import { closeAdapter, simulateOwnPorts } from '@tradewind/declaration/runtime/own-ports.ts';
import type { DeclaredService } from '@tradewind/declaration/service.ts';
import { notificationModel } from '@tradewind/notifications/service.ts';
import { readModel } from '@tradewind/order-history/service.ts';
import { provider } from '@tradewind/payments/service.ts';
import type { SimulatedProcess } from '../runtime/process.ts';
import type { Simulation } from '../runtime/simulation.ts';
import { faultyProvider } from './provider.ts';
import { faultyNotifications, faultyReadModel } from './read-models.ts';

/**
 * The simulated adapters of a service's own ports, which end with their process. Calls are delayed and fail only for
 * the ports that are named here: a declaration does not say which calls have an effect, and with which errors they fail.
 */
export function ownAdapters(
  simulation: Simulation,
  process: SimulatedProcess,
  declared: DeclaredService,
  runtime: ServiceRuntime,
): Map<Port, unknown> {
  const settings = { ...defaultsOf(declared), ...simulation.settings };
  const durable = simulation.durable.of(declared.name).ports;
  const adapters = simulateOwnPorts(declared, { runtime, settings, durable });
  for (const adapter of adapters.values()) process.atEnd(() => void closeAdapter(adapter));
  const addFaults = <Adapter>(port: Port<Adapter>, wrap: (adapter: Adapter) => Adapter): void => {
    if (adapters.has(port)) adapters.set(port, wrap(adapters.get(port) as Adapter));
  };
  addFaults(readModel, (model) => faultyReadModel(simulation, process, model));
  addFaults(notificationModel, (model) => faultyNotifications(process, model));
  // All processes call one provider, whose work goes on when its caller crashes.
  addFaults(provider, () => faultyProvider(simulation, process));
  return adapters;
}
