// The exports of `tradewind/shop`. After a change, run `make docs`.
import { fileURLToPath } from 'node:url';
import type { SystemDefinition } from '@tradewind/core/systems/system.ts';
import shop from './system.ts';

export type { Sender } from '@tradewind/notifications/sender.ts';
export { notificationsThrough } from '@tradewind/notifications/service.ts';
export { providerErrors, type ProviderAdapter } from '@tradewind/payments/provider/port.ts';
export { paymentsThrough } from '@tradewind/payments/service.ts';

/**
 * Returns the shop as the definition of a system of your own.
 * @param own the files of the services that replace the shop's, relative to your system's file.
 */
export function shopWith(own: { payments?: string; notifications?: string }): SystemDefinition {
  const locate = (file: unknown) => fileURLToPath(new URL(String(file), import.meta.url));
  const replacing = new Map(Object.entries(own).map(([name, file]) => [`../${name}/service.ts`, file]));
  // A declaration has further fields, of which `system` would warn.
  const options = Object.entries(shop).filter(([field]) => !['kind', 'name', 'warnings'].includes(field));
  return {
    ...Object.fromEntries(options),
    services: shop.services.map((file) => replacing.get(String(file)) ?? locate(file)),
    console: locate(shop.console),
    workload: locate(shop.workload),
  };
}
