import { setTimeout as sleep } from 'node:timers/promises';
import { CLOSED_STATES, isDeletion, type Closure } from '@tradewind/core/tenants/closures.ts';
import { NOTICE_STREAMS } from '@tradewind/core/tenants/deletion-events.ts';
import { CLOSED_WITHIN_MS, readJournal } from '@tradewind/core/tenants/runtime/gate.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { mayRun, type StoringService, type TenantSite } from './site.ts';

const PAGE = 500;

/** A closed tenant, as all services together have it. */
export interface Standing extends Closure {
  /** The services that lack the suspension, or in which the deletion is not finished. */
  pendingIn: string[];
}

/**
 * Joins the closures of all services. A deletion that any of them has on record counts for all.
 * @param others the deletions that are on record elsewhere
 */
export function joinClosures(byService: Map<string, Closure[]>, others: Closure[] = []): Standing[] {
  const all = [...others, ...[...byService.values()].flat()];
  const rankOf = ({ state }: Closure) => CLOSED_STATES.indexOf(state);
  const furthest = new Map(all.sort((a, b) => rankOf(a) - rankOf(b)).map((each) => [each.tenant, each]));
  const states = [...byService].map(([service, own]) => ({
    service,
    of: new Map(own.map((each) => [each.tenant, each.state])),
  }));
  return [...furthest.values()]
    .sort((a, b) => (a.tenant < b.tenant ? -1 : 1))
    .map((closure) => {
      const goal = isDeletion(closure) ? 'deleted' : 'suspended';
      const pendingIn = states.filter(({ of }) => of.get(closure.tenant) !== goal).map(({ service }) => service);
      return { ...closure, state: goal === 'deleted' && pendingIn.length > 0 ? 'deleting' : goal, pendingIn };
    });
}

/** Lists the closed tenants, by the services' lists, the key store, and the notices that a recovery may have brought back. */
export async function listStandings({ system, services, keys }: TenantSite): Promise<Standing[]> {
  const byService = new Map<string, Closure[]>();
  const others = await readJournal(keys, system.tenants);
  for (const { declared, closures, store } of services.filter(({ undeclared }) => !undeclared)) {
    byService.set(declared.name, await closures.list());
    if (store) for await (const each of readNotices(store)) others.push(each);
  }
  const standings = joinClosures(byService, others);
  for (const service of services) if (service.undeclared) await notePending(standings, service);
  return standings;
}

/** A service that is not declared closes no tenant for the others, since its list may be outdated. But it can lack a closure. */
async function notePending(standings: Standing[], service: StoringService): Promise<void> {
  const own = new Map((await service.closures.list()).map(({ tenant, state }) => [tenant, state]));
  for (const each of standings) {
    if (isDeletion(each) ? own.get(each.tenant) === 'deleted' : own.has(each.tenant) || !mayRun(service)) continue;
    each.pendingIn.push(service.declared.name);
    if (isDeletion(each)) each.state = 'deleting';
  }
}

export async function findStanding(site: TenantSite, tenant: string): Promise<Standing | undefined> {
  return (await listStandings(site)).find((each) => each.tenant === tenant);
}

async function* readNotices(store: EventStore): AsyncIterable<Closure> {
  for (let page = await store.listStreams(NOTICE_STREAMS, '', PAGE); page.length > 0;) {
    for (const { events } of await store.load(page.map(({ stream }) => ({ stream }))))
      yield* events.map(({ data }): Closure => ({ ...(data as Omit<Closure, 'state'>), state: 'deleting' }));
    page = await store.listStreams(NOTICE_STREAMS, page.at(-1)?.stream ?? '', PAGE);
  }
}

/** @throws Error in one line if the tenant is deleted */
export async function requireUndeleted(site: TenantSite, tenant: string): Promise<Standing | undefined> {
  const standing = await findStanding(site, tenant);
  if (standing && isDeletion(standing))
    throw new Error(`the tenant ${tenant} was deleted at ${standing.at} by ${standing.by}, and that cannot be undone`);
  return standing;
}

/** Suspends a tenant, and resolves when all processes refuse its requests. */
export async function suspendTenant(site: TenantSite, tenant: string, by: string): Promise<void> {
  const closure = (await requireUndeleted(site, tenant)) ?? {
    tenant,
    state: 'suspended',
    by,
    at: new Date().toISOString(),
  };
  for (const { closures } of site.services.filter(mayRun)) await closures.advance(closure);
  await sleep(CLOSED_WITHIN_MS);
}

/** Ends a suspension, and resolves when all processes serve the tenant. @returns whether there was one */
export async function resumeTenant(site: TenantSite, tenant: string): Promise<boolean> {
  const standing = await requireUndeleted(site, tenant);
  for (const { closures } of site.services) await closures.resume(tenant);
  if (standing) await sleep(CLOSED_WITHIN_MS);
  return standing !== undefined;
}
