import { configErrors } from '@tradewind/chassis/config.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { firstOf, type Tenants } from '../tenants.ts';
import type { TenantGate } from './gate.ts';

const SAMPLE = 1_000;
/** Matches the runtime's own events, which may have no tenant, except those of sagas. */
const OF_THE_RUNTIME = /^tradewind\.engine\.(?!saga-)/;

/** Checks what a service with tenants has stored, and learns which of them are closed. */
export async function startTenants(
  service: string,
  tenants: Tenants,
  { store, gate }: { store?: EventStore | undefined; gate: TenantGate | undefined },
): Promise<void> {
  if (store) await checkStoredData(service, tenants, store);
  if (gate) await gate.start();
}

/**
 * Refuses a declaration of tenants that would hide stored data from its owner. It reads a store's oldest events.
 * @throws CodedError `config-invalid`
 */
export async function checkStoredData(service: string, tenants: Tenants, store: EventStore): Promise<void> {
  const first = firstOf(tenants);
  const events = (await store.readAll(0, SAMPLE)).map(({ event }) => event);
  const oldest = events.find(({ type }) => !OF_THE_RUNTIME.test(type));
  if (first === undefined && oldest && oldest.tenant === undefined)
    throw configErrors.error(
      'config-invalid',
      `${service} has data from before it had tenants: say whose it is, with tenants: { first: 'ID' }`,
    );
  if (first !== undefined && events.some(({ tenant }) => tenant === first))
    throw configErrors.error(
      'config-invalid',
      `the tenant ${first} has data under its own name in ${service}, so it cannot be the first: remove the option "first"`,
    );
}
