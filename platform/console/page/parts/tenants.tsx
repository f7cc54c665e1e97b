import { tenantOf } from '@tradewind/messages/tenant.ts';
import type { ComponentChildren } from 'preact';
import type { Traffic } from '../../status.ts';
import { ask } from '../api.ts';
import { usePlatform } from '../platform.ts';
import { usePolled } from '../poll.ts';
import { Empty } from './layout.tsx';

/** Asks for a tenant. There is no list of tenants, so it offers those of the latest events. */
export function TenantChoice({ at, children }: { at(tenant: string): string; children: ComponentChildren }) {
  const { value: traffic } = usePolled(() => ask<Traffic>('traffic'), 5_000);
  const seen = traffic?.services.flatMap(({ latest }) => latest.flatMap(({ tenant }) => tenant ?? []));
  const tenants = [...new Set(seen)].sort();
  return (
    <Empty>
      {children}
      {tenants.length > 0 ? ', or choose one that was active lately:' : '.'}
      {tenants.map((tenant, place) => (
        <span key={tenant}>
          {place > 0 && ','} <a href={at(tenant)}>{tenant}</a>
        </span>
      ))}
    </Empty>
  );
}

/** Whether an operator of the platform must name the tenant of each request. */
export function useNeedsTenant(): boolean {
  const { hasTenants, firstTenant } = usePlatform().system;
  return Boolean(hasTenants) && firstTenant === undefined;
}

/** Shows the page of an id, or asks for its tenant if it lacks one. */
export function WithTenant({ id, at, children }: { id: string; at(id: string): string; children: ComponentChildren }) {
  if (!useNeedsTenant() || tenantOf(id) !== undefined) return <>{children}</>;
  return (
    <TenantChoice at={(tenant) => at(`${tenant}/${id}`)}>
      Each tenant has its own ids. Write this one with its tenant, as <code>TENANT/{id}</code>
    </TenantChoice>
  );
}
