import type { Service, ServiceRuntime } from '@tradewind/chassis/service.ts';
import { createService, type ServicePorts } from '@tradewind/declaration/runtime/create-service.ts';
import declared, { readModel } from './service.ts';

/** The service on ports that a topology opens by hand. */
export function orderHistory(
  ports: Partial<Omit<ServicePorts, 'store'>> & { model: unknown },
  world: ServiceRuntime,
  settings: Partial<{ readTimeoutMs: number; batchSize: number }> = {},
): Service {
  const values = Object.entries({ PATIENCE_MS: settings.readTimeoutMs, BATCH: settings.batchSize }).filter(
    ([, value]) => value !== undefined,
  );
  return createService(
    declared,
    { ...ports, adapters: new Map([[readModel, ports.model]]) } as ServicePorts,
    world,
    Object.fromEntries(values),
  );
}
