import { schemaNamed } from '@tradewind/chassis/postgres/schema.ts';
import { firstOf } from '@tradewind/core/tenants/tenants.ts';
import { horizonLevel } from '@tradewind/event-store/horizon.ts';
import { askIfMeant, findNearNames } from '@tradewind/messages/near-names.ts';
import { readRows } from '@tradewind/upkeep/ledger/postgres/snapshot.ts';
import type { StoringService, TenantSite } from './site.ts';
import { listStandings } from './standing.ts';

/** A search takes at most this many steps in an index, however long the history is. */
const MAX_STEPS = 10_000;

/**
 * Jumps over all streams of one part and tenant in a step, and over each kind of the runtime's notices. The streams of a
 * first tenant take a step each. `0` is the character after the slash, and `;` that after the colon.
 */
const IN_STREAMS = `
  with recursive steps (stream, tenant) as (
    select '' collate "C", null::text union all
    select next.* from steps s, lateral (
      select stream, envelope ->> 'tenant' from events
       where stream >= coalesce(substring(s.stream from '^([^/]*)/') || '0', substring(s.stream from '^(engine[.](?:expired|deleted)):') || ';', s.stream || ' ')
       order by stream, version limit 1) next)
  select case when stream !~ '^engine[.]expired:' then tenant end as tenant from steps limit ${MAX_STEPS}`;

const inViews = (table: string) => `
  with recursive steps (generation) as (
    select '' collate "C" union all
    select (select min(generation) from ${table} where generation > s.generation) from steps s where generation is not null)
  select substring(generation from '/(.*)') as tenant from steps limit ${MAX_STEPS}`;

const IN_NOTICES = `
  select from (select envelope from events where stream > 'engine.expired:' and stream < 'engine.expired;' order by stream desc limit ${MAX_STEPS}) last
   where envelope ->> 'tenant' = $1 limit 1`;

/** Says why a name is doubtful, if it has no event and no row of a view. */
export async function doubtTenant(site: TenantSite, tenant: string): Promise<string | undefined> {
  if (tenant === firstOf(site.system.tenants)) return undefined;
  for (const service of site.services) if (await hasStreams(service, tenant)) return undefined;
  const known = await listKnown(site);
  return known.includes(tenant) ? undefined : explainUnknown(site, tenant, known);
}

/** Says that a name has no data, whether its data may have expired, and which names are like it. */
export async function explainUnknown(site: TenantSite, tenant: string, known?: string[]): Promise<string> {
  const closed = (await listStandings(site)).map((each) => each.tenant);
  const near = askIfMeant(findNearNames(tenant, [...(known ?? (await listKnown(site))), ...closed]));
  let expiry = '';
  for (const { store, url } of site.services) {
    if (!store || (await horizonLevel.read(store)).data.before === 0) continue;
    if ((await readRows(url, IN_NOTICES, [tenant])).length > 0)
      return `no data belongs to the tenant ${tenant} any more: it has expired`;
    expiry = ' If the name is right, all of its data has expired.';
  }
  return `no data belongs to a tenant ${tenant}: check its spelling${near || expiry ? '.' : ''}${near}${expiry}`;
}

async function hasStreams({ declared: { parts, contract }, store }: StoringService, tenant: string): Promise<boolean> {
  for (const name of parts.flatMap((part) => part.needs?.(contract).streams ?? []))
    if ((await store?.listStreams(`${name}-${tenant}/`, '', 1))?.length) return true;
  return false;
}

async function listKnown({ system, services }: TenantSite): Promise<string[]> {
  const names = new Set<string | null | undefined>([firstOf(system.tenants)]);
  for (const { url, store } of services) {
    const views = `${schemaNamed(url, 'views')}.rows`;
    const hasViews = (await readRows(url, 'select where to_regclass($1) is not null', [views])).length > 0;
    for (const query of [...(store ? [IN_STREAMS] : []), ...(hasViews ? [inViews(views)] : [])])
      for (const { tenant } of await readRows<{ tenant: string | null }>(url, query)) names.add(tenant);
  }
  return [...names].filter((name) => typeof name === 'string');
}
