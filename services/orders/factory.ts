import type { Service, ServiceRuntime } from '@tradewind/chassis/service.ts';
import { createService, type ServicePorts } from '@tradewind/declaration/runtime/create-service.ts';
import type { CustomerOrderIds } from './http/order-ids.ts';
import type { OrderLocation } from './http/views.ts';
import declared from './service.ts';

export interface OrdersSettings {
  stepTimeoutMs: number;
  reminderMs: number;
  priceTtlMs: number;
  concurrency: number;
  customerOrderIds: CustomerOrderIds;
  orderLocation: OrderLocation;
}

/** The service on ports that a topology opens by hand. */
export function orders(
  ports: Partial<Omit<ServicePorts, 'store'>> & { store: unknown; outbox?: unknown },
  world: ServiceRuntime,
  settings: Partial<OrdersSettings> = {},
): Service {
  const values = Object.entries({
    STEP_TIMEOUT_MS: settings.stepTimeoutMs,
    REMINDER_MS: settings.reminderMs,
    PRICE_TTL_MS: settings.priceTtlMs,
    WIDTH: settings.concurrency,
    CUSTOMER_ORDER_IDS: settings.customerOrderIds,
    ORDER_LOCATION: settings.orderLocation,
  }).filter(([, value]) => value !== undefined);
  return createService(declared, { ...ports } as ServicePorts, world, Object.fromEntries(values));
}
