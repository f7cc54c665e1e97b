import { readFileSync } from 'node:fs';
import type { ServiceAccess } from '@tradewind/core/services/access.ts';
import type { Manifest } from '@tradewind/core/systems/runtime/manifest.ts';

// The services are read from the manifest, since loading the shop's code would slow each test down.
const { services } = JSON.parse(
  readFileSync(new URL('../../services/shop/manifest.json', import.meta.url), 'utf8'),
) as Manifest;

/** The services of the shop and its gateway, in the order in which they start. */
export const serviceNames = [...services.map(({ name }) => name), 'gateway'];

/** Returns the resources that a service or the gateway may reach. */
export function accessOfProcess(name: string): ServiceAccess {
  return services.find((each) => each.name === name) ?? { databases: {}, calls: services.map((each) => each.name) };
}
