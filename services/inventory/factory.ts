import type { Service, ServiceRuntime } from '@tradewind/chassis/service.ts';
import { createService, type ServicePorts } from '@tradewind/declaration/runtime/create-service.ts';
import declared from './service.ts';

/** The service on ports that a topology opens by hand. */
export function inventory(
  ports: Partial<Omit<ServicePorts, 'store'>> & { store: unknown; outbox?: unknown },
  world: ServiceRuntime,
  settings: Partial<{ prefetch: number; quantityEvents: boolean | undefined }> = {},
): Service {
  const values = Object.entries({
    PREFETCH: settings.prefetch,
    QUANTITY_EVENTS: settings.quantityEvents?.toString(),
  }).filter(([, value]) => value !== undefined);
  return createService(declared, { ...ports } as ServicePorts, world, Object.fromEntries(values));
}
