import type { Service, ServiceRuntime } from '@tradewind/chassis/service.ts';
import { createService, type ServicePorts } from '@tradewind/declaration/runtime/create-service.ts';
import declared, { provider } from './service.ts';

/** The service on ports that a topology opens by hand. */
export function payments(
  ports: Partial<Omit<ServicePorts, 'store'>> & { store: unknown; outbox?: unknown; provider: unknown },
  world: ServiceRuntime,
  settings: Partial<{ prefetch: number; providerTimeoutMs: number }> = {},
): Service {
  const values = Object.entries({
    PREFETCH: settings.prefetch,
    PROVIDER_TIMEOUT_MS: settings.providerTimeoutMs,
  }).filter(([, value]) => value !== undefined);
  return createService(
    declared,
    { ...ports, adapters: new Map([[provider, ports.provider]]) } as ServicePorts,
    world,
    Object.fromEntries(values),
  );
}
