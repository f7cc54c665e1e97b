import { AsyncLocalStorage } from 'node:async_hooks';

const scope = new AsyncLocalStorage<string | undefined>();

/** Runs `work` for a tenant: the views that it reads and the services that it asks answer for that tenant alone. */
export function inTenant<T>(tenant: string | undefined, work: () => T): T {
  return tenant === scope.getStore() ? work() : scope.run(tenant, work);
}

/** Returns the tenant that the current code runs for, as messages name it; undefined for data without a tenant. */
export function currentTenant(): string | undefined {
  return scope.getStore();
}
