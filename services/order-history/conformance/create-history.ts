import type { ServiceRuntime, Service } from '@tradewind/chassis/service.ts';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import { createService } from '@tradewind/engine/create-service.ts';
import type { ServicePorts } from '@tradewind/declaration/runtime/service-ports.ts';
import type { ReadModel } from '../read-model/port.ts';
import orderHistory, { readModel } from '../service.ts';

/** Creates the order-history service on a test's ports. */
export function createHistory(
  { model, ...ports }: Pick<ServicePorts, 'log' | 'lot' | 'http'> & { model: ReadModel },
  runtime: ServiceRuntime,
): Service {
  return createService(
    orderHistory,
    { ...ports, wakeup: localWakeup(), adapters: new Map([[readModel, model]]) },
    runtime,
  );
}
