import type { Service, ServiceRuntime } from '@tradewind/chassis/service.ts';
import { createService, type ServicePorts } from '@tradewind/declaration/runtime/create-service.ts';
import declared, { notificationModel } from './service.ts';

/** The service on ports that a topology opens by hand. */
export function notifications(
  ports: Partial<Omit<ServicePorts, 'store'>> & { model: unknown },
  world: ServiceRuntime,
  settings: Partial<{ prefetch: number }> = {},
): Service {
  const values = Object.entries({ PREFETCH: settings.prefetch }).filter(([, value]) => value !== undefined);
  return createService(
    declared,
    { ...ports, adapters: new Map([[notificationModel, ports.model]]) } as ServicePorts,
    world,
    Object.fromEntries(values),
  );
}
